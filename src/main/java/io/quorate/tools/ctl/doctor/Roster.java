package io.quorate.tools.ctl.doctor;

import io.quorate.client.wire.Endpoint;
import io.quorate.proto.etcd.Member;
import io.quorate.tools.ctl.doctor.Facts.Visit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells which endpoint is which member. A member is whoever reports its id: behind a tunnel, the
 * advertised URLs lead nowhere or to somebody else.
 *
 * @param up the members that have responded, by name
 * @param down those that have not; without a member list, the endpoints and the peers that are lost
 * @param strangers the endpoints that lead to no member of the list
 */
record Roster(List<Up> up, List<Down> down, List<Visit> strangers) {
  /** A member; without a member list, its name is its id. */
  record Up(String name, String id, Visit visit) {
    /** The earlier look, unless a load balancer has led that one to another member. */
    Look first() {
      return visit.first().id().equals(visit.last().id()) ? visit.first() : visit.last();
    }

    Look last() {
      return visit.last();
    }

    /** By how much a counter has grown between the looks. */
    double growth(String metric) {
      return last().value(metric) - first().value(metric);
    }
  }

  /** A member, or with an empty id an endpoint. */
  record Down(String name, String id, String why) {}

  static Roster of(Facts facts) {
    Roster roster = new Roster(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    if (facts.members().value().isEmpty()) {
      roster.addUnlisted(facts.visits());
      return roster;
    }
    var list = facts.members().value().get();
    List<String> ids = list.getMembersList().stream().map(Roster::id).toList();
    List<Visit> own = new ArrayList<>();
    for (Visit visit : facts.visits()) {
      boolean isOwn =
          visit.last().id().map(ids::contains).orElse(true)
              && visit.last().status().value().stream()
                  .allMatch(s -> s.getHeader().getClusterId() == list.getHeader().getClusterId());
      (isOwn ? own : roster.strangers).add(visit);
    }
    list.getMembersList().stream()
        .sorted(Comparator.comparing(Member::getName).thenComparing(Member::getID))
        .forEach(member -> roster.add(member, own, facts.visits()));
    return roster;
  }

  private static String id(Member member) {
    return Long.toHexString(member.getID());
  }

  private void add(Member member, List<Visit> own, List<Visit> all) {
    String name = member.getName().isEmpty() ? id(member) : member.getName();
    best(id(member), own)
        .ifPresentOrElse(
            visit -> up.add(new Up(name, id(member), visit)),
            () -> down.add(new Down(name, id(member), whyDown(member, all))));
  }

  /** Prefers an endpoint that has led to this member twice, unlike a load balancer. */
  private static Optional<Visit> best(String id, List<Visit> visits) {
    return visits.stream()
        .filter(visit -> visit.last().id().equals(Optional.of(id)))
        .min(
            Comparator.comparing((Visit visit) -> !visit.first().id().equals(visit.last().id()))
                .thenComparing(visit -> visit.last().ownScrape().isEmpty()));
  }

  private static String whyDown(Member member, List<Visit> visits) {
    if (member.getClientURLsList().isEmpty()) {
      return "it was added, but has never started";
    }
    List<Endpoint> advertised = member.getClientURLsList().stream().flatMap(Roster::parse).toList();
    return visits.stream()
        .filter(visit -> advertised.contains(visit.endpoint()))
        .map(Roster::whyDown)
        .findFirst()
        .orElse("none of its URLs can be used from here; name it in --endpoints");
  }

  private static String whyDown(Visit visit) {
    return visit.endpoint()
        + visit
            .last()
            .id()
            .map(other -> " leads to the member " + other)
            .orElse(": " + visit.last().status().reason());
  }

  static Stream<Endpoint> parse(String url) {
    try {
      return Stream.of(Endpoint.parse(url));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }

  private void addUnlisted(List<Visit> visits) {
    visits.stream()
        .flatMap(visit -> visit.last().id().stream())
        .distinct()
        .forEach(id -> up.add(new Up(id, id, best(id, visits).orElseThrow())));
    visits.stream()
        .filter(visit -> visit.last().id().isEmpty())
        .filter(visit -> !visit.last().isDenied())
        .forEach(v -> down.add(new Down(v.endpoint().toString(), "", v.last().status().reason())));
    if (down.isEmpty()) {
      up.stream()
          .flatMap(member -> member.last().samples("etcd_network_active_peers").stream())
          .map(link -> link.label("Remote"))
          .distinct()
          .filter(id -> up.stream().noneMatch(member -> member.id().equals(id)) && !isLinked(id))
          .forEach(id -> down.add(new Down(id, id, "no member that responds is connected to it")));
    }
  }

  /** Whether a member that responds has an open connection to the member {@code id}. */
  boolean isLinked(String id) {
    return up.stream()
        .flatMap(member -> member.last().samples("etcd_network_active_peers").stream())
        .anyMatch(link -> link.value() > 0 && link.label("Remote").equals(id));
  }
}
