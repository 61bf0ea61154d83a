package io.quorate.node.space;

import io.quorate.core.raft.HardState;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand.ChangeAlarm;
import io.quorate.node.apply.StateSummary;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches the disks, and raises the NOSPACE alarm before those of a majority are full. A member
 * that is short of space asks the others whether they have room. If it leads, it hands over to one
 * that has. If it votes, and the voters with room are no majority, it raises the alarm.
 *
 * <p>A member disarms its own alarm when, for {@link #DISARM_DELAY_MIN}, the counted bytes have
 * been below {@link SpaceQuota#ROOM_SHARE} of the quota, and it or a majority has had room. The
 * leader does so for members that cannot: those that no longer exist, and those without room, which
 * may apply nothing. Neither disarms the alarm of an operator; the state machine checks that again.
 */
public final class NoSpaceAlarmActor extends AbstractBehavior<NoSpaceAlarmActor.Command> {
  private static final Logger LOG = FieldLogger.of(NoSpaceAlarmActor.class);

  /** The messages of the actor. */
  public sealed interface Command {}

  /**
   * The store has grown by {@link #GROWTH_BYTES}. Fast writers would use up a small reserve between
   * two checks.
   */
  public record Grown() implements Command {}

  /** The growth of the store, in bytes, after which the actor wants to look at the disks. */
  public static final long GROWTH_BYTES = 1L << 20;

  private enum Signal implements Command {
    CHECK
  }

  private record Outcome(@Nullable Throwable failure) implements Command {}

  /** Whether {@code member} has room; null if it has not answered. */
  private record SpaceReply(long member, @Nullable Boolean hasRoom) implements Command {}

  /** What is known of a member's disks. */
  private enum Room {
    YES,
    NO,
    UNKNOWN
  }

  /** The voters, those known to have disk space, and how many have not answered. */
  private record VoterSpace(List<Long> voters, List<Long> withRoom, int silent) {
    int majority() {
      return voters.size() / 2 + 1;
    }

    boolean majorityHasRoom() {
      return withRoom.size() >= majority();
    }

    /** A member that is cut off hears nobody, which is no reason to stop the others later. */
    boolean isInDoubt() {
      return !majorityHasRoom() && voters.size() - silent >= majority();
    }
  }

  /** The cluster as the actor sees it. No method blocks. */
  public interface Cluster {
    /** The summary of the applied state. */
    StateSummary summary();

    /** The bytes of the applied state that no checkpoint has written yet. */
    long unwrittenBytes();

    /**
     * Sets whether this member refuses writes before it proposes them. The alarm alone refuses them
     * when they are applied, and by then they have taken space in the log.
     */
    void refuseWrites(boolean refuses);

    /** The id of the leader, or {@link HardState#NOBODY}. */
    long leader();

    /** Asks another member whether it has room; fails if it does not answer soon. */
    CompletionStage<Boolean> hasRoom(long member);

    /** Transfers leadership to one of {@code voters} that is up to date, if there is one. */
    void handOver(List<Long> voters);

    /** Proposes a change of the alarm. */
    CompletionStage<?> propose(ChangeAlarm change);
  }

  /**
   * What the actor needs of its member.
   *
   * @param self the member's id
   * @param limitBytes the quota, with its reserve during a flood; negative for none
   */
  public record Dependencies(long self, LongSupplier limitBytes, DiskSpace disk, Cluster cluster) {}

  /** The interval of checks, each of which is a few system calls. */
  static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  /**
   * The least time for which the alarm stays after there is space again, so that an operator can
   * see it and disarm it.
   */
  static final Duration DISARM_DELAY_MIN = Duration.ofMinutes(1);

  /** How many checks in a row must find space. The time between the first and the last counts. */
  private static final int CHECKS_WITH_SPACE_MIN =
      1 + (int) DISARM_DELAY_MIN.dividedBy(CHECK_INTERVAL);

  /** After this many checks (five seconds), voters that do not answer count as full. */
  static final int CHECKS_IN_DOUBT_MAX = 25;

  /** The checks between two attempts to hand over, each of which may delay writes. */
  static final int CHECKS_BETWEEN_HANDOVERS = 25;

  private final Dependencies dependencies;
  private final Cluster cluster;
  private final Alarm ownAlarm;
  // The latest answers while this member has a reason to ask, and the members that owe one.
  private final Map<Long, Room> answers = new TreeMap<>();
  private final Set<Long> asked = new TreeSet<>();
  // Checks in a row that found an alarm to disarm, and space; at most CHECKS_WITH_SPACE_MIN.
  private int checksWithSpace;
  // Checks in a row at which a majority had answered, but no majority with room.
  private int checksInDoubt;
  private int checksUntilHandover;
  private boolean proposing;

  private NoSpaceAlarmActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Dependencies dependencies) {
    super(context);
    context.setLoggerName(NoSpaceAlarmActor.class);
    this.dependencies = dependencies;
    this.cluster = dependencies.cluster();
    this.ownAlarm = new Alarm(dependencies.self(), Alarm.Type.NOSPACE);
    timers.startTimerWithFixedDelay(Signal.CHECK, CHECK_INTERVAL);
  }

  /** The behavior of the actor. */
  public static Behavior<Command> create(Dependencies dependencies) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new NoSpaceAlarmActor(context, timers, dependencies)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Outcome.class, this::onOutcome)
        .onMessage(SpaceReply.class, this::onSpaceReply)
        .onMessage(Grown.class, grown -> onGrown())
        .onMessage(Signal.class, look -> onCheck())
        .build();
  }

  private Behavior<Command> onCheck() {
    StateSummary state = cluster.summary();
    VoterSpace tally = voterSpace(state);
    checksInDoubt = tally.isInDoubt() ? Math.min(checksInDoubt + 1, CHECKS_IN_DOUBT_MAX) : 0;
    stopWritesIfDue(state, tally);
    handOverIfDue(tally.withRoom());
    disarmIfDue(state, tally.majorityHasRoom());
    return this;
  }

  private Behavior<Command> onGrown() {
    StateSummary state = cluster.summary();
    stopWritesIfDue(state, voterSpace(state));
    return this;
  }

  /** Measures the disks, and asks the others if there is a reason; counts the answers so far. */
  private VoterSpace voterSpace(StateSummary state) {
    dependencies.disk().measure(cluster.unwrittenBytes());
    if (dependencies.disk().isShort() || !state.raised().byQuota().isEmpty()) {
      state.members().forEach(member -> ask(member.id()));
    } else {
      answers.clear();
    }
    List<Long> voters =
        state.members().stream().filter(m -> !m.learner()).map(ClusterMember::id).toList();
    return new VoterSpace(voters, those(Room.YES, voters), those(Room.UNKNOWN, voters).size());
  }

  private boolean leads() {
    return cluster.leader() == dependencies.self();
  }

  private void ask(long member) {
    if (member != dependencies.self() && asked.add(member)) {
      getContext()
          .pipeToSelf(cluster.hasRoom(member), (room, failure) -> new SpaceReply(member, room));
    }
  }

  private Behavior<Command> onSpaceReply(SpaceReply answer) {
    asked.remove(answer.member());
    if (answer.hasRoom() == null) {
      answers.remove(answer.member());
    } else {
      answers.put(answer.member(), answer.hasRoom() ? Room.YES : Room.NO);
    }
    return this;
  }

  private Room roomOf(long member) {
    if (member == dependencies.self()) {
      return dependencies.disk().hasRoom() ? Room.YES : Room.NO;
    }
    return answers.getOrDefault(member, Room.UNKNOWN);
  }

  private List<Long> those(Room room, List<Long> members) {
    return members.stream().filter(member -> roomOf(member) == room).toList();
  }

  private void stopWritesIfDue(StateSummary state, VoterSpace tally) {
    boolean lacksRoom =
        tally.withRoom().size() + tally.silent() < tally.majority()
            || checksInDoubt == CHECKS_IN_DOUBT_MAX;
    cluster.refuseWrites(lacksRoom);
    boolean votes = tally.voters().contains(dependencies.self());
    boolean isDue = lacksRoom && votes && dependencies.disk().isShort();
    boolean canPropose = !proposing && cluster.leader() != HardState.NOBODY;
    if (isDue && canPropose && !state.alarms().contains(ownAlarm)) {
      LOG.warn("no majority of the voters has disk space; raising NOSPACE");
      propose(true, ownAlarm);
    }
  }

  private void handOverIfDue(List<Long> withRoom) {
    if (checksUntilHandover > 1) {
      checksUntilHandover--;
    } else if (dependencies.disk().isShort() && leads() && !withRoom.isEmpty()) {
      checksUntilHandover = CHECKS_BETWEEN_HANDOVERS;
      cluster.handOver(withRoom);
    }
  }

  private void disarmIfDue(StateSummary state, boolean majorityHasRoom) {
    Optional<Alarm> obsolete =
        state.raised().byQuota().stream()
            .filter(alarm -> mayDisarm(alarm, state))
            .filter(alarm -> majorityHasRoom || !isForDisk(alarm))
            .findFirst();
    boolean couldDisarm = obsolete.isPresent() && isWithinQuota(state);
    checksWithSpace = couldDisarm ? Math.min(checksWithSpace + 1, CHECKS_WITH_SPACE_MIN) : 0;
    if (checksWithSpace == CHECKS_WITH_SPACE_MIN && !proposing) {
      propose(false, obsolete.orElseThrow());
    }
  }

  /** Whether it is up to this member to disarm {@code alarm}. */
  private boolean mayDisarm(Alarm alarm, StateSummary state) {
    boolean isRemoved = state.members().stream().noneMatch(member -> member.id() == alarm.member());
    return alarm.equals(ownAlarm) || (leads() && (isRemoved || roomOf(alarm.member()) == Room.NO));
  }

  private boolean isForDisk(Alarm alarm) {
    return dependencies.disk().isShort() || roomOf(alarm.member()) == Room.NO;
  }

  private boolean isWithinQuota(StateSummary state) {
    long limitBytes = dependencies.limitBytes().getAsLong();
    return limitBytes < 0 || state.countedBytes() < limitBytes * SpaceQuota.ROOM_SHARE;
  }

  private void propose(boolean raise, Alarm alarm) {
    proposing = true;
    getContext()
        .pipeToSelf(
            cluster.propose(ChangeAlarm.byQuota(raise, alarm.member())),
            (answer, failure) -> new Outcome(failure));
  }

  /** A failed proposal is repeated at the next check. */
  private Behavior<Command> onOutcome(Outcome outcome) {
    proposing = false;
    if (outcome.failure() != null) {
      getContext().getLog().info("alarm not changed: {}", String.valueOf(outcome.failure()));
    }
    return this;
  }
}
