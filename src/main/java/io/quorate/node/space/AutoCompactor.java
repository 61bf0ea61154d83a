package io.quorate.node.space;

import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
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
 * The actor around {@link AutoCompaction}: it checks periodically, and proposes a compaction that
 * is due. The next check is timed from the outcome of this one, so that at most one proposal is in
 * flight.
 */
public final class AutoCompactor extends AbstractBehavior<AutoCompactor.Command> {
  private static final Logger LOG = FieldLogger.of(AutoCompactor.class);

  /** The actor receives only its own messages. */
  public sealed interface Command {}

  private enum Signal implements Command {
    CHECK
  }

  private record Outcome(long revision, @Nullable Throwable failure) implements Command {}

  /**
   * What the actor needs of its member.
   *
   * @param nanos a monotonic clock, in nanoseconds
   * @param revision the newest revision
   * @param leads whether the member leads
   * @param compact proposes a compaction
   */
  public record Dependencies(
      LongSupplier nanos,
      LongSupplier revision,
      BooleanSupplier leads,
      LongFunction<CompletionStage<CommandResponse>> compact) {}

  private final TimerScheduler<Command> timers;
  private final Dependencies dependencies;
  private final AutoCompaction compaction;

  private AutoCompactor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      AutoCompaction.Policy policy,
      Dependencies dependencies) {
    super(context);
    context.setLoggerName(AutoCompactor.class);
    this.timers = timers;
    this.dependencies = dependencies;
    this.compaction =
        new AutoCompaction(
            policy, dependencies.nanos().getAsLong(), dependencies.revision().getAsLong());
    scheduleCheck();
  }

  /** The behavior of the actor. */
  public static Behavior<Command> create(AutoCompaction.Policy policy, Dependencies dependencies) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new AutoCompactor(context, timers, policy, dependencies)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Signal.class, look -> onCheck())
        .onMessage(Outcome.class, this::onOutcome)
        .build();
  }

  private void scheduleCheck() {
    timers.startSingleTimer(Signal.CHECK, Duration.ofNanos(compaction.pollIntervalNanos()));
  }

  private Behavior<Command> onCheck() {
    long due =
        compaction.poll(
            dependencies.nanos().getAsLong(),
            dependencies.revision().getAsLong(),
            dependencies.leads().getAsBoolean());
    if (due == AutoCompaction.NOTHING) {
      scheduleCheck();
    } else {
      getContext().getLog().info("automatic compaction up to revision {}", due);
      getContext()
          .pipeToSelf(
              dependencies.compact().apply(due), (answer, failure) -> new Outcome(due, failure));
    }
    return this;
  }

  private Behavior<Command> onOutcome(Outcome outcome) {
    Throwable failure = outcome.failure();
    if (failure == null || isCompacted(failure)) {
      compaction.done(outcome.revision(), dependencies.nanos().getAsLong());
    } else {
      LOG.atWarn()
          .addKeyValue("revision", outcome.revision())
          .addKeyValue("retry-in", Duration.ofNanos(compaction.pollIntervalNanos()))
          .addKeyValue("error", String.valueOf(failure))
          .log("automatic compaction failed");
    }
    scheduleCheck();
    return this;
  }

  /** Whether another compaction was faster. */
  private static boolean isCompacted(Throwable failure) {
    return EtcdExceptions.of(failure).text().equals(EtcdError.COMPACTED.text());
  }
}
