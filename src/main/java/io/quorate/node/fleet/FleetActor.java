package io.quorate.node.fleet;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.fleet.FleetCommand.Announced;
import io.quorate.node.fleet.FleetCommand.Elected;
import io.quorate.node.fleet.FleetCommand.Message;
import io.quorate.node.fleet.FleetCommand.Report;
import io.quorate.node.fleet.FleetCommand.Tick;
import io.quorate.node.fleet.FleetPlan.ClusterNode;
import io.quorate.node.fleet.FleetPlan.HostPort;
import io.quorate.node.fleet.FleetView.Reach;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The actor around {@link FleetPlan}. It periodically examines the Raft members, Pekko Cluster and
 * the reports of other members, sends its own report, and executes the plan.
 */
final class FleetActor {
  /** The name of the actor, which is part of the path that others send to. */
  static final String NAME = "fleet";

  private static final String ROLE = "member-";
  private static final Set<MemberStatus> LEAVING =
      Set.of(MemberStatus.down(), MemberStatus.exiting(), MemberStatus.removed());

  private static final Logger LOG = FieldLogger.of(FleetActor.class);

  /**
   * What the actor works with.
   *
   * @param timing its intervals and time-outs
   * @param publish takes each new view
   * @param restart replaces this actor system by a new one, on another thread
   */
  record Owner(FleetTiming timing, Consumer<FleetView> publish, Runnable restart) {}

  /** What makes a report worth sending when it changes: its content, and who has to receive it. */
  private record News(
      boolean joined,
      FleetMemberStatus.Raft raft,
      FleetMemberStatus.Store store,
      FleetMemberStatus.Health health,
      Map<Long, HostPort> receivers) {}

  private final ActorContext<FleetCommand> context;
  private final FleetFacts facts;
  private final Owner owner;
  private final Cluster cluster;
  private final FleetPort port;
  private final HostPort self;
  private final long incarnation = System.currentTimeMillis();
  private final long beginNanos = System.nanoTime();
  private final Map<Long, Report> reports = new TreeMap<>();
  private final Map<Long, Long> heardNanos = new TreeMap<>();
  private final Map<Long, Integer> announced = new TreeMap<>();
  private final Map<Long, Long> askedNanos = new TreeMap<>();
  private Map<Long, Reach> reachability = new TreeMap<>();
  private List<HostPort> seeds = List.of();
  private @Nullable News reported;
  private long reportNumber;
  private long reportedNanos;
  private long misplacedSinceNanos;
  private boolean misplaced;
  private boolean wasLeader;
  private long term;
  private long leader;

  private FleetActor(ActorContext<FleetCommand> context, FleetFacts facts, Owner owner) {
    this.context = context;
    this.facts = facts;
    this.owner = owner;
    this.cluster = Cluster.get(context.getSystem());
    this.port = new FleetPort(Adapter.toClassic(context.getSystem()));
    this.self = contact(context.getSystem().address());
    facts.announce(self.port());
  }

  static Behavior<FleetCommand> create(FleetFacts facts, Owner owner) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Tick.TICK, Duration.ZERO, owner.timing().checkInterval());
          return new FleetActor(context, facts, owner).receive();
        }));
  }

  /** The role that identifies a Raft member in Pekko Cluster. */
  static String role(long member) {
    return ROLE + Long.toHexString(member);
  }

  /** Host and port of an actor system. */
  static HostPort contact(Address address) {
    return new HostPort(
        HostAlias.hostOf(address.getHost().orElse("")),
        address.getPort().orElse(FleetFacts.NO_PORT));
  }

  private Behavior<FleetCommand> receive() {
    return Behaviors.receive(FleetCommand.class)
        .onMessage(Tick.class, tick -> same(this::check))
        .onMessage(Report.class, report -> same(() -> accept(report)))
        .onMessage(Elected.class, leads -> same(() -> observeLeader(leads.term(), leads.member())))
        .onMessage(
            Announced.class, answer -> same(() -> announced.put(answer.member(), answer.port())))
        .build();
  }

  private Behavior<FleetCommand> same(Runnable action) {
    action.run();
    return Behaviors.same();
  }

  private void accept(Report report) {
    Report known = reports.get(report.member());
    boolean member = facts.members().stream().anyMatch(m -> m.id() == report.member());
    if (member && (known == null || report.isNewerThan(known))) {
      if (known == null || known.incarnation() != report.incarnation()) {
        // It has started, perhaps at another port.
        askedNanos.remove(report.member());
        reported = null;
      }
      reports.put(report.member(), report);
      heardNanos.put(report.member(), System.nanoTime());
      observeLeader(report.status().raft().term(), report.status().raft().leader());
    }
  }

  private void observeLeader(long newTerm, long newLeader) {
    if (newTerm > term || (newTerm == term && leader == 0)) {
      term = newTerm;
      leader = newLeader;
    }
  }

  private void check() {
    port.check();
    long now = System.nanoTime();
    List<ClusterMember> members = facts.members();
    Set<Long> ids = new TreeSet<>(members.stream().map(ClusterMember::id).toList());
    for (Map<Long, ?> map : List.of(reports, heardNanos, announced, askedNanos)) {
      map.keySet().retainAll(ids);
    }
    List<ClusterNode> nodes = nodes();
    Map<Long, HostPort> others = others(members);
    boolean joined = nodes.stream().anyMatch(node -> node.contact().equals(self));
    ask(members, now);
    report(others, joined, now);
    announceLeadership(others);
    Set<Long> live = live(now);
    long firstSeed = FleetPlan.firstSeed(facts.memberId(), facts.leader(), live);
    if (joined) {
      downGone(nodes, others);
    } else if (!cluster.isTerminated()) {
      join(firstSeed, live, others, now);
    }
    restartIfMisplaced(isMisplaced(members, nodes, firstSeed, joined), now);
    publish(members, nodes, others);
  }

  private List<ClusterNode> nodes() {
    var state = cluster.state();
    Set<org.apache.pekko.cluster.Member> unreachable = state.getUnreachable();
    List<ClusterNode> nodes = new ArrayList<>();
    for (org.apache.pekko.cluster.Member member : state.getMembers()) {
      if (!LEAVING.contains(member.status())) {
        nodes.add(
            new ClusterNode(
                memberOf(member), contact(member.address()), !unreachable.contains(member)));
      }
    }
    return nodes;
  }

  private static long memberOf(org.apache.pekko.cluster.Member member) {
    for (String role : member.getRoles()) {
      if (role.startsWith(ROLE)) {
        try {
          return Long.parseUnsignedLong(role.substring(ROLE.length()), 16);
        } catch (NumberFormatException e) {
          LOG.debug("a node of the fleet has an invalid role {}", role, e);
        }
      }
    }
    return 0;
  }

  private Map<Long, HostPort> others(List<ClusterMember> members) {
    Map<Long, HostPort> others = new TreeMap<>();
    for (ClusterMember member : members) {
      if (member.id() != facts.memberId()) {
        FleetPlan.hostPort(member, announced.getOrDefault(member.id(), FleetFacts.NO_PORT))
            .ifPresent(contact -> others.put(member.id(), contact));
      }
    }
    return others;
  }

  private Set<Long> live(long now) {
    Set<Long> live = new TreeSet<>();
    heardNanos.forEach((member, heard) -> {
      if (now - heard < owner.timing().livenessTimeout().toNanos()) {
        live.add(member);
      }
    });
    return live;
  }

  private void ask(List<ClusterMember> members, long now) {
    for (ClusterMember member : members) {
      long id = member.id();
      Long asked = askedNanos.get(id);
      boolean due = asked == null || now - asked >= owner.timing().portQueryInterval().toNanos();
      if (id != facts.memberId() && due && (!isLocated(id, now) || asked == null)) {
        askedNanos.put(id, now);
        facts
            .portOf(id)
            .thenAccept(port -> context.getSelf().tell(new Announced(id, port)))
            .exceptionally(failure -> {
              LOG.debug("no fleet port from member {}", Long.toHexString(id), failure);
              return null;
            });
      }
    }
  }

  private boolean isLocated(long member, long now) {
    return live(now).contains(member)
        && announced.getOrDefault(member, FleetFacts.NO_PORT) != FleetFacts.NO_PORT;
  }

  private void report(Map<Long, HostPort> others, boolean joined, long now) {
    long age = reportNumber == 0 ? Long.MAX_VALUE : now - reportedNanos;
    if (age < owner.timing().reportInterval().toNanos()) {
      return;
    }
    FleetMemberStatus status = facts.status();
    News news = new News(joined, status.raft(), status.store(), status.health(), others);
    if (!news.equals(reported) || age >= owner.timing().repeatInterval().toNanos()) {
      reportedNanos = now;
      reportNumber++;
      Report report = new Report(facts.memberId(), incarnation, reportNumber, joined, status);
      accept(report);
      reported = news;
      send(others, report);
    }
  }

  private void announceLeadership(Map<Long, HostPort> others) {
    boolean leads = facts.leader() == facts.memberId();
    if (leads && !wasLeader) {
      Elected message = new Elected(facts.memberId(), facts.status().raft().term());
      observeLeader(message.term(), message.member());
      send(others, message);
    }
    wasLeader = leads;
  }

  private void send(Map<Long, HostPort> others, Message message) {
    for (HostPort contact : others.values()) {
      Adapter.toClassic(context)
          .actorSelection(address(contact) + "/user/" + NAME)
          .tell(message, ActorRef.noSender());
    }
  }

  private Address address(HostPort contact) {
    Address own = cluster.selfMember().address();
    return new Address(own.protocol(), own.system(), HostAlias.of(contact.host()), contact.port());
  }

  private void downGone(List<ClusterNode> nodes, Map<Long, HostPort> others) {
    Map<Long, HostPort> current = new TreeMap<>(others);
    current.put(facts.memberId(), self);
    for (ClusterNode node : FleetPlan.nodesToDown(nodes, facts.removed(), current)) {
      LOG.info(
          "downing member {} at {}, which was removed or has moved",
          Long.toHexString(node.member()),
          node.contact());
      cluster.manager().tell(new Down(address(node.contact())));
    }
  }

  private void join(long firstSeed, Set<Long> live, Map<Long, HostPort> others, long now) {
    long raftLeader = facts.leader();
    boolean decided =
        raftLeader == facts.memberId()
            || live.contains(raftLeader)
            || now - beginNanos >= owner.timing().leaderWait().toNanos();
    // The ports of the others arrive after the first check. Without them, a first seed would start
    // a second cluster.
    boolean asked = now - beginNanos >= owner.timing().checkInterval().toNanos();
    if (raftLeader == 0 || !decided || !asked) {
      return;
    }
    boolean isFirstSeed = firstSeed == facts.memberId();
    List<HostPort> next = FleetPlan.seeds(isFirstSeed, self, others.values());
    if (!next.equals(seeds)) {
      seeds = next;
      cluster.manager().tell(new JoinSeedNodes(next.stream().map(this::address).toList()));
    }
  }

  private boolean isMisplaced(
      List<ClusterMember> members, List<ClusterNode> nodes, long firstSeed, boolean joined) {
    Report report = reports.get(firstSeed);
    boolean elsewhere =
        joined && FleetPlan.isInOtherFleet(nodes, firstSeed, report != null && report.joined());
    boolean moved =
        members.stream()
            .filter(member -> member.id() == facts.memberId())
            .flatMap(member -> FleetPlan.hostPort(member, self.port()).stream())
            .anyMatch(contact -> !contact.equals(self));
    return elsewhere || moved || cluster.isTerminated() || port.hasLeaked(members.size());
  }

  private void restartIfMisplaced(boolean misplacedNow, long now) {
    boolean isMember = facts.members().stream().anyMatch(m -> m.id() == facts.memberId());
    if (!misplacedNow || !misplaced) {
      misplaced = misplacedNow;
      misplacedSinceNanos = now;
    } else if (isMember
        && now - misplacedSinceNanos >= owner.timing().misplacedTimeout().toNanos()) {
      misplacedSinceNanos = now;
      LOG.info("restarting the fleet, to join that of the other members");
      owner.restart().run();
    }
  }

  private void publish(
      List<ClusterMember> members, List<ClusterNode> nodes, Map<Long, HostPort> others) {
    List<FleetView.MemberView> seen = new ArrayList<>();
    Map<Long, Reach> reaches = new TreeMap<>();
    for (ClusterMember member : members) {
      long id = member.id();
      Reach reach = reach(id, nodes);
      HostPort contact = id == facts.memberId() ? self : others.get(id);
      Report report = reports.get(id);
      seen.add(
          new FleetView.MemberView(
              id,
              member.name(),
              contact == null ? "" : contact.toString(),
              reach,
              report == null ? null : report.status(),
              heardNanos.getOrDefault(id, beginNanos)));
      reaches.put(id, reach);
      logChange(id, reachability.getOrDefault(id, Reach.ABSENT), reach);
    }
    reachability = reaches;
    owner.publish().accept(new FleetView(true, facts.memberId(), term, leader, seen));
  }

  private static Reach reach(long member, List<ClusterNode> nodes) {
    Reach reach = Reach.ABSENT;
    for (ClusterNode node : nodes) {
      if (node.member() == member && reach != Reach.REACHABLE) {
        reach = node.reachable() ? Reach.REACHABLE : Reach.UNREACHABLE;
      }
    }
    return reach;
  }

  private static void logChange(long member, Reach before, Reach now) {
    String id = Long.toHexString(member);
    if (now == Reach.UNREACHABLE && before != now) {
      LOG.atWarn().addKeyValue("member-id", id).log("member is unreachable in the fleet");
    } else if (now == Reach.REACHABLE && before != now) {
      LOG.atInfo().addKeyValue("member-id", id).log("member is reachable in the fleet");
    }
  }
}
