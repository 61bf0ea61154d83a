package io.quorate.tools.ctl.doctor;

import io.quorate.client.wire.Endpoint;
import io.quorate.proto.etcd.Member;
import io.quorate.tools.ctl.doctor.Facts.Probe;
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
 * @param nonMembers the endpoints that lead to no member of the list
 */
record Roster(List<Up> up, List<Down> down, List<Probe> nonMembers) {
  /** A member; without a member list, its name is its id. */
  record Up(String name, String id, Probe probe) {
    /** The earlier reading, unless a load balancer has led that one to another member. */
    Reading first() {
      return probe.first().id().equals(probe.last().id()) ? probe.first() : probe.last();
    }

    Reading last() {
      return probe.last();
    }

    /** By how much a counter has grown between the readings. */
    double growth(String metric) {
      return last().value(metric) - first().value(metric);
    }
  }

  /** A member, or with an empty id an endpoint. */
  record Down(String name, String id, String why) {}

  static Roster of(Facts facts) {
    Roster roster = new Roster(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    if (facts.members().value().isEmpty()) {
      roster.addUnlisted(facts.probes());
      return roster;
    }
    var list = facts.members().value().get();
    List<String> ids = list.getMembersList().stream().map(Roster::id).toList();
    List<Probe> own = new ArrayList<>();
    for (Probe probe : facts.probes()) {
      boolean isOwn =
          probe.last().id().map(ids::contains).orElse(true)
              && probe.last().status().value().stream()
                  .allMatch(s -> s.getHeader().getClusterId() == list.getHeader().getClusterId());
      (isOwn ? own : roster.nonMembers).add(probe);
    }
    list.getMembersList().stream()
        .sorted(Comparator.comparing(Member::getName).thenComparingLong(Member::getID))
        .forEach(member -> roster.add(member, own, facts.probes()));
    return roster;
  }

  private static String id(Member member) {
    return Long.toHexString(member.getID());
  }

  private void add(Member member, List<Probe> own, List<Probe> all) {
    String name = member.getName().isEmpty() ? id(member) : member.getName();
    best(id(member), own)
        .ifPresentOrElse(
            probe -> up.add(new Up(name, id(member), probe)),
            () -> down.add(new Down(name, id(member), whyDown(member, all))));
  }

  /** Prefers an endpoint that has led to this member twice, unlike a load balancer. */
  private static Optional<Probe> best(String id, List<Probe> probes) {
    return probes.stream()
        .filter(probe -> probe.last().id().equals(Optional.of(id)))
        .min(
            Comparator.comparing((Probe probe) -> !probe.first().id().equals(probe.last().id()))
                .thenComparing(probe -> probe.last().ownScrape().isEmpty()));
  }

  private static String whyDown(Member member, List<Probe> probes) {
    if (member.getClientURLsList().isEmpty()) {
      return "it was added, but has never started";
    }
    List<Endpoint> advertised = member.getClientURLsList().stream().flatMap(Roster::parse).toList();
    return probes.stream()
        .filter(probe -> advertised.contains(probe.endpoint()))
        .map(Roster::whyDown)
        .findFirst()
        .orElse("none of its URLs can be used from here; name it in --endpoints");
  }

  private static String whyDown(Probe probe) {
    return probe.endpoint()
        + probe
            .last()
            .id()
            .map(other -> " leads to the member " + other)
            .orElse(": " + probe.last().status().reason());
  }

  static Stream<Endpoint> parse(String url) {
    try {
      return Stream.of(Endpoint.parse(url));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }

  private void addUnlisted(List<Probe> probes) {
    probes.stream()
        .flatMap(probe -> probe.last().id().stream())
        .distinct()
        .forEach(id -> up.add(new Up(id, id, best(id, probes).orElseThrow())));
    probes.stream()
        .filter(probe -> probe.last().id().isEmpty())
        .filter(probe -> !probe.last().isDenied())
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
