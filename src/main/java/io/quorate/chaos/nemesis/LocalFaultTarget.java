package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.FaketimeClock;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.platform.process.MemberProgram;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A cluster that the harness started on this machine. */
public final class LocalFaultTarget extends FaultTarget {
  private static final Map<Kind, FaultInjector> FAULTS = new EnumMap<>(Kind.class);

  static {
    FAULTS.put(Kind.KILL, ProcessFaults::kill);
    FAULTS.put(Kind.KILL_LEADER, ProcessFaults::killLeader);
    FAULTS.put(Kind.KILL_MAJORITY, ProcessFaults::killMajority);
    FAULTS.put(Kind.RESTART, ProcessFaults::restart);
    FAULTS.put(Kind.PAUSE, ProcessFaults::pause);
    FAULTS.put(Kind.PAUSE_LEADER, ProcessFaults::pauseLeader);
    FAULTS.put(Kind.POWER_CUT, ProcessFaults::powerCut);
    FAULTS.put(Kind.ONE_WAY, NetworkFaults::oneWay);
    FAULTS.put(Kind.ONE_WAY_BACK, NetworkFaults::oneWayBack);
    FAULTS.put(Kind.TWO_WAY, NetworkFaults::twoWay);
    FAULTS.put(Kind.BRIDGE, NetworkFaults::bridge);
    FAULTS.put(Kind.DELAY, NetworkFaults::delay);
    FAULTS.put(Kind.RESET, NetworkFaults::reset);
    FAULTS.put(Kind.RESET_CLIENTS, NetworkFaults::resetClients);
    FAULTS.put(Kind.ISOLATE_CLIENTS, new ClientIsolation(Application.UNKNOWN, false));
    FAULTS.put(Kind.ISOLATE_INSTANCE, new InstanceIsolation(Application.UNKNOWN));
    FAULTS.put(Kind.CLOCK, ProcessFaults::clock);
    FAULTS.put(Kind.SLOW_DISK, DiskFaults::slow);
    FAULTS.put(Kind.STALLED_DISK, DiskFaults::stalled);
    FAULTS.put(Kind.FULL_DISK, DiskFaults::full);
    FAULTS.put(Kind.FAILED_SYNC, DiskFaults::failedSync);
    FAULTS.put(Kind.LOST_DISK, DiskFaults::wiped);
    FAULTS.put(Kind.FLIP_LOG, DiskFaults::flipLog);
    FAULTS.put(Kind.FLIP_STORE, DiskFaults::flipStore);
    FAULTS.put(Kind.MEMBERS, OperatorActions::members);
    FAULTS.put(Kind.TRANSFER, OperatorActions::transfer);
    FAULTS.put(Kind.COMPACT, OperatorActions::compact);
    FAULTS.put(Kind.SNAPSHOT, OperatorActions::snapshot);
  }

  private final LocalCluster cluster;
  private final Set<String> replicas;
  private final Map<Kind, FaultInjector> faults = new EnumMap<>(FAULTS);

  /** Creates a target. The caller closes the cluster. */
  public LocalFaultTarget(LocalCluster cluster) {
    this(cluster, Set.of());
  }

  /** Creates a target in which the members with these names are read replicas. */
  public LocalFaultTarget(LocalCluster cluster, Set<String> replicas) {
    this.cluster = cluster;
    this.replicas = Set.copyOf(replicas);
  }

  /** Creates a target whose faults take effect even if the application makes few calls. */
  public static LocalFaultTarget ofApplication(
      LocalCluster cluster, List<Kind> kinds, Application application) {
    LocalFaultTarget target = new LocalFaultTarget(cluster);
    target.faults.put(Kind.COMPACT, OperatorActions::compactAll);
    target.faults.put(Kind.RESET_CLIENTS, NetworkFaults::resetAllClients);
    target.faults.put(
        Kind.ISOLATE_CLIENTS, new ClientIsolation(application, kinds.contains(Kind.COMPACT)));
    target.faults.put(Kind.ISOLATE_INSTANCE, new InstanceIsolation(application));
    return target;
  }

  /** Creates a target for a workload that compacts by itself, and must be the only writer. */
  public static LocalFaultTarget ofSoleWriter(LocalCluster cluster) {
    LocalFaultTarget target = new LocalFaultTarget(cluster);
    target.faults.put(Kind.COMPACT, OperatorActions::defragmentOnly);
    return target;
  }

  @Override
  Set<String> replicas() {
    return replicas;
  }

  LocalCluster cluster() {
    return cluster;
  }

  @Override
  public List<MemberEndpoint> members() {
    return cluster.members().stream().map(MemberEndpoint::of).toList();
  }

  @Override
  FaultInjector injector(Kind kind) {
    return Objects.requireNonNull(faults.get(kind));
  }

  /**
   * Returns why a kind of fault is impossible, in one line, or empty if it is possible.
   *
   * @param program the program of the members
   * @param members the number of members
   * @param disk why disk faults are impossible here; empty if they are possible
   */
  static Optional<String> missing(
      Kind kind, MemberProgram program, int members, Optional<String> disk) {
    return switch (kind) {
      case POWER_CUT, SLOW_DISK, STALLED_DISK, FULL_DISK, FAILED_SYNC -> disk;
      case FLIP_LOG, FLIP_STORE ->
          program.kind() == MemberProgram.Kind.ETCD
              ? Optional.of("etcd neither detects nor repairs that")
              : members < 3
                  ? Optional.of("a single member has no other to repair it")
                  : Optional.empty();
      case LOST_DISK ->
          program.kind() == MemberProgram.Kind.ETCD
              ? Optional.of("etcd does not replace a member by itself")
              : members < 3 ? Optional.of("needs three members") : Optional.empty();
      case ONE_WAY, ONE_WAY_BACK, TWO_WAY, BRIDGE, DELAY, RESET, TRANSFER, KILL, PAUSE, RESTART ->
          members < 3 ? Optional.of("needs three members") : Optional.empty();
      case CLOCK -> FaketimeClock.missing(program);
      default -> Optional.empty();
    };
  }

  /**
   * Returns the possible faults of {@code kinds}, in their order.
   *
   * @param disk why disk faults are impossible here; empty if they are possible
   * @param without gets a line for each impossible fault, with the reason
   */
  public static List<Kind> possible(
      Collection<Kind> kinds,
      MemberProgram program,
      int members,
      Optional<String> disk,
      Consumer<String> without) {
    List<Kind> possible = new ArrayList<>();
    for (Kind kind : kinds) {
      missing(kind, program, members, disk)
          .ifPresentOrElse(
              why -> without.accept("without " + kind.label() + ": " + why),
              () -> possible.add(kind));
    }
    return List.copyOf(possible);
  }

  /** Returns the setup of a cluster that supports these faults. */
  public static LocalCluster.Setup setup(
      MemberProgram program, int members, List<Kind> kinds, long seed) {
    LocalCluster.Setup setup = LocalCluster.Setup.of(program, members, seed);
    // An adjustable clock slows a member down all the time.
    LocalCluster.Setup adjusted = kinds.contains(Kind.CLOCK) ? setup.withClocks() : setup;
    return program.kind() == MemberProgram.Kind.QUORATE
        ? adjusted.withFlags(List.of("--replace-lost-member"))
        : adjusted;
  }
}
