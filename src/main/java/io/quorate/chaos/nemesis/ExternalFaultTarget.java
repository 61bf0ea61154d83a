package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.Hook;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.nemesis.FaultInjector.ActiveFault;
import io.quorate.chaos.nemesis.FaultInjector.Evidence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A cluster that the harness did not start. A hook injects faults of processes, disks and the
 * network. Faults that any client can cause need no hook.
 */
public final class ExternalFaultTarget extends FaultTarget {
  private final List<MemberEndpoint> members;
  private final Hook hook;

  /**
   * Creates a target.
   *
   * @param members its members, which do not change
   */
  public ExternalFaultTarget(List<MemberEndpoint> members, Hook hook) {
    this.members = List.copyOf(members);
    this.hook = hook;
  }

  /** Returns the faults that need no hook. */
  public static Set<Kind> withoutHook() {
    return EnumSet.of(Kind.TRANSFER, Kind.COMPACT, Kind.SNAPSHOT);
  }

  /**
   * Returns the faults that are possible with this hook.
   *
   * @throws IOException if the hook fails or names an unknown fault
   */
  public static Set<Kind> kinds(Hook hook) throws IOException {
    Set<Kind> kinds = withoutHook();
    for (String name : hook.kinds()) {
      kinds.add(
          Kind.of(name)
              .orElseThrow(() ->
                  new IOException("the hook knows " + name + ", which is not a kind of fault")));
    }
    return kinds;
  }

  @Override
  public List<MemberEndpoint> members() {
    return members;
  }

  @Override
  FaultInjector injector(Kind kind) {
    return switch (kind) {
      case TRANSFER -> OperatorActions::transfer;
      case COMPACT -> OperatorActions::compact;
      case SNAPSHOT -> OperatorActions::snapshot;
      default -> (context, random, duration) -> begin(kind, targets(kind, context, random));
    };
  }

  private ActiveFault begin(Kind kind, List<String> targets) throws IOException {
    hook.begin(kind.label(), targets);
    return new ActiveFault(
        targets,
        () -> {
          String seen = hook.end(kind.label(), targets);
          return Evidence.of(!seen.isEmpty(), seen.isEmpty() ? "the hook saw nothing" : seen);
        });
  }

  /** Returns the affected members, chosen as for a local cluster. */
  private List<String> targets(Kind kind, FaultContext context, Random random) {
    return switch (kind) {
      case KILL_LEADER, PAUSE_LEADER, ONE_WAY, ONE_WAY_BACK, STALLED_DISK ->
          List.of(context.leaderEndpoint(random).name());
      case KILL, PAUSE, LOST_DISK, FLIP_LOG, FLIP_STORE ->
          List.of(context.followerEndpoint(random).name());
      case KILL_MAJORITY -> shuffled(random).subList(0, members.size() / 2 + 1);
      case RESTART, POWER_CUT, DELAY, RESET, RESET_CLIENTS, ISOLATE_CLIENTS, ISOLATE_INSTANCE ->
          context.names();
      // The first member is the one that all others reach.
      case BRIDGE -> shuffled(random);
      default -> List.of(context.anyEndpoint(random).name());
    };
  }

  private List<String> shuffled(Random random) {
    List<String> names = new ArrayList<>(members.stream().map(MemberEndpoint::name).toList());
    Collections.shuffle(names, random);
    return names;
  }
}
