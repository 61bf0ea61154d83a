package io.quorate.node.space;

import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.node.apply.StateSummary;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Raises the NOSPACE alarm before the disk is full, and disarms it when there has been space for
 * {@link #DISARM_DELAY_MIN}. It disarms only alarms that the quota or the disk raised, never those
 * of an operator; the state machine checks that again.
 *
 * <p>There is space if the counted bytes are below {@value #ROOM_PERCENT} % of the quota and the
 * disk has its reserve. A member knows only its own disk and quota, so each disarms its own alarm,
 * and writes resume when the last one has. The leader also disarms the alarms of members that no
 * longer exist.
 */
public final class NoSpaceAlarmActor extends AbstractBehavior<NoSpaceAlarmActor.Command> {
  private static final Logger LOG = FieldLogger.of(NoSpaceAlarmActor.class);

  /** The actor receives only its own messages. */
  public sealed interface Command {}

  private enum Signal implements Command {
    CHECK
  }

  private record Outcome(@Nullable Throwable failure) implements Command {}

  /**
   * What the actor needs of its member.
   *
   * @param self the member's id
   * @param quotaBytes the quota; negative for none
   * @param freeBytesMin the reserve on the disk
   * @param summary the summary of the applied state
   * @param leads whether the member leads
   * @param usableBytes the free bytes on the disk; may block
   * @param propose proposes a change of the alarm
   */
  public record Dependencies(
      long self,
      long quotaBytes,
      long freeBytesMin,
      Supplier<StateSummary> summary,
      BooleanSupplier leads,
      LongSupplier usableBytes,
      Function<io.quorate.core.statemachine.StateMachineCommand, CompletionStage<CommandResponse>>
          propose) {}

  /** The percentage of the quota below which writes are allowed again. */
  private static final int ROOM_PERCENT = 90;

  /**
   * The interval of checks, each of which is one system call, and of repeated proposals. It is
   * short enough to notice a disk that fills at 500 MB/s before the reserve is used up.
   */
  static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  /**
   * The least time for which the alarm stays after there is space again, so that an operator can
   * see it and disarm it.
   */
  static final Duration DISARM_DELAY_MIN = Duration.ofMinutes(1);

  /** How many checks in a row must find space. The time between the first and the last counts. */
  private static final int CHECKS_WITH_SPACE_MIN =
      1 + (int) DISARM_DELAY_MIN.dividedBy(CHECK_INTERVAL);

  private final Dependencies dependencies;
  private final Alarm ownAlarm;
  // Checks in a row that found an alarm to disarm, and space; at most CHECKS_WITH_SPACE_MIN.
  private int checksWithSpace;
  private boolean proposing;
  private boolean loggedShortage;

  private NoSpaceAlarmActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Dependencies dependencies) {
    super(context);
    context.setLoggerName(NoSpaceAlarmActor.class);
    this.dependencies = dependencies;
    this.ownAlarm = new Alarm(dependencies.self(), Alarm.Type.NOSPACE);
    timers.startTimerWithFixedDelay(Signal.CHECK, CHECK_INTERVAL);
  }

  /** The behavior of the actor. */
  public static Behavior<Command> create(Dependencies dependencies) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new NoSpaceAlarmActor(context, timers, dependencies)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Outcome.class, this::onOutcome)
        .onMessage(Signal.class, look -> onCheck())
        .build();
  }

  private Behavior<Command> onCheck() {
    if (proposing) {
      return this;
    }
    StateSummary state = dependencies.summary().get();
    boolean isDiskShort = dependencies.usableBytes().getAsLong() < dependencies.freeBytesMin();
    if (isDiskShort && !loggedShortage) {
      LOG.atWarn()
          .addKeyValue("reserve-bytes", dependencies.freeBytesMin())
          .log("the disk is nearly full; raising NOSPACE");
    }
    loggedShortage = isDiskShort;
    Optional<Alarm> mine =
        state.raised().byQuota().stream().filter(alarm -> isMine(alarm, state)).findFirst();
    boolean couldDisarm = mine.isPresent() && !isDiskShort && hasRoom(state);
    checksWithSpace = couldDisarm ? Math.min(checksWithSpace + 1, CHECKS_WITH_SPACE_MIN) : 0;
    if (isDiskShort && !state.alarms().contains(ownAlarm)) {
      propose(true, ownAlarm);
    } else if (checksWithSpace == CHECKS_WITH_SPACE_MIN) {
      propose(false, mine.orElseThrow());
    }
    return this;
  }

  /** Whether it is up to this member to disarm {@code alarm}. */
  private boolean isMine(Alarm alarm, StateSummary state) {
    return alarm.equals(ownAlarm)
        || (dependencies.leads().getAsBoolean()
            && state.members().stream().noneMatch(member -> member.id() == alarm.member()));
  }

  private boolean hasRoom(StateSummary state) {
    // The division comes first, because a quota may be as large as a long.
    return dependencies.quotaBytes() < 0
        || state.countedBytes() < dependencies.quotaBytes() / 100.0 * ROOM_PERCENT;
  }

  private void propose(boolean raise, Alarm alarm) {
    proposing = true;
    getContext()
        .pipeToSelf(
            dependencies
                .propose()
                .apply(
                    io.quorate.core.statemachine.StateMachineCommand.ChangeAlarm.byQuota(
                        raise, alarm.member())),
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
