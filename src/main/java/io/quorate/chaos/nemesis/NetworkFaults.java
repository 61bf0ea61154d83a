package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.DirectedLink;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.cluster.Network;
import io.quorate.chaos.cluster.Traffic;
import io.quorate.chaos.nemesis.FaultInjector.ActiveFault;
import io.quorate.chaos.nemesis.FaultInjector.Evidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Faults of the network between members, and between clients and members. */
final class NetworkFaults {
  private static final int DELAY_MILLIS_MIN = 20;
  private static final int DELAY_MILLIS_MORE = 180;
  private static final double LOSS = 0.02;
  private static final double CLIENT_LOSS = 0.01;

  private NetworkFaults() {}

  static ActiveFault oneWay(FaultContext context, Random random, Duration duration) {
    MemberProcess leader = context.leader(random);
    return blocked(context, List.of(leader.name()), linksToOthers(context, leader));
  }

  static ActiveFault oneWayBack(FaultContext context, Random random, Duration duration) {
    MemberProcess leader = context.leader(random);
    List<DirectedLink> links =
        linksToOthers(context, leader).stream().map(DirectedLink::reversed).toList();
    return blocked(context, List.of(leader.name()), links);
  }

  static ActiveFault twoWay(FaultContext context, Random random, Duration duration) {
    MemberProcess member = context.any(random);
    List<DirectedLink> links = new ArrayList<>(linksToOthers(context, member));
    linksToOthers(context, member).forEach(link -> links.add(link.reversed()));
    return blocked(context, List.of(member.name()), links);
  }

  /** One member reaches all; the others are two halves that do not reach each other. */
  static ActiveFault bridge(FaultContext context, Random random, Duration duration) {
    List<MemberProcess> members = context.shuffled(random);
    List<MemberProcess> others = members.subList(1, members.size());
    List<DirectedLink> links = new ArrayList<>();
    for (MemberProcess one : others.subList(0, others.size() / 2)) {
      for (MemberProcess other : others.subList(others.size() / 2, others.size())) {
        links.add(new DirectedLink(one.name(), other.name()));
        links.add(new DirectedLink(other.name(), one.name()));
      }
    }
    return blocked(context, others.stream().map(MemberProcess::name).toList(), links);
  }

  private static ActiveFault blocked(
      FaultContext context, List<String> targets, List<DirectedLink> links) {
    Network network = context.cluster().network();
    return onLinks(
        network,
        targets,
        links,
        link -> network.block(link.from(), link.to()),
        seen -> seen.bytesHeld() + seen.dialsHeld(),
        seen -> seen.bytesHeld() + " bytes and " + seen.dialsHeld() + " dials held");
  }

  static ActiveFault delay(FaultContext context, Random random, Duration duration) {
    Network network = context.cluster().network();
    Duration delay = Duration.ofMillis(DELAY_MILLIS_MIN + random.nextInt(DELAY_MILLIS_MORE));
    return onLinks(
        network,
        context.names(),
        peerLinks(context),
        link -> network.delay(link.from(), link.to(), delay, delay),
        Traffic::chunksDelayed,
        seen -> seen.chunksDelayed() + " chunks delayed by " + delay.toMillis() + " ms and more");
  }

  static ActiveFault reset(FaultContext context, Random random, Duration duration) {
    return lossy(context, peerLinks(context), LOSS);
  }

  static ActiveFault resetClients(FaultContext context, Random random, Duration duration) {
    List<DirectedLink> links = new ArrayList<>();
    for (String name : context.names()) {
      links.add(new DirectedLink(DirectedLink.CLIENT, name));
      links.add(new DirectedLink(name, DirectedLink.CLIENT));
    }
    return lossy(context, links, CLIENT_LOSS);
  }

  /** Also resets each connection at the beginning. */
  static ActiveFault resetAllClients(FaultContext context, Random random, Duration duration) {
    ActiveFault fault = resetClients(context, random, duration);
    context.cluster().network().resetClients();
    return fault;
  }

  private static ActiveFault lossy(FaultContext context, List<DirectedLink> links, double chance) {
    Network network = context.cluster().network();
    return onLinks(
        network,
        context.names(),
        links,
        link -> network.resetRandomly(link.from(), link.to(), chance),
        Traffic::connectionsReset,
        seen -> seen.connectionsReset() + " connections reset");
  }

  private static List<DirectedLink> linksToOthers(FaultContext context, MemberProcess member) {
    return context.names().stream()
        .filter(name -> !name.equals(member.name()))
        .map(name -> new DirectedLink(member.name(), name))
        .toList();
  }

  private static List<DirectedLink> peerLinks(FaultContext context) {
    return context.cluster().members().stream()
        .flatMap(member -> linksToOthers(context, member).stream())
        .toList();
  }

  private static ActiveFault onLinks(
      Network network,
      List<String> targets,
      List<DirectedLink> links,
      Consumer<DirectedLink> begin,
      ToLongFunction<Traffic> proof,
      Function<Traffic, String> describe) {
    Map<DirectedLink, Traffic> before = new LinkedHashMap<>();
    links.forEach(link -> before.put(link, network.traffic(link.from(), link.to())));
    links.forEach(begin);
    return new ActiveFault(
        targets,
        () -> {
          Traffic seen = Traffic.NONE;
          for (Map.Entry<DirectedLink, Traffic> each : before.entrySet()) {
            DirectedLink link = each.getKey();
            seen = seen.and(network.traffic(link.from(), link.to()).since(each.getValue()));
          }
          network.heal();
          return Evidence.of(proof.applyAsLong(seen) > 0, describe.apply(seen));
        });
  }
}
