package io.quorate.node.watch;

import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.HistoryRead;
import io.quorate.core.watch.HistorySlice;
import io.quorate.core.watch.RevisionEvents;
import io.quorate.core.watch.WatchHub;
import io.quorate.core.watch.WatchLimits;
import io.quorate.core.watch.WatchRequest;
import io.quorate.core.watch.WatchSink;
import io.quorate.core.watch.WatchStats;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The actor that owns the {@link WatchHub} of one store.
 *
 * <p>It is told {@link Applied} before a read can see the revision and before the proposer gets its
 * response. So a client that has seen a revision and then requests progress gets at least that
 * revision.
 *
 * <p>Its senders bound its mailbox: {@link WatchFeed} bounds the events in it, and the requests of
 * a stream are held while that stream is full, or has many that wait here.
 */
public final class WatchActor extends AbstractBehavior<WatchActor.Command> {
  private static final Duration RETRY = Duration.ofMillis(100);

  // Pekko rejects timers beyond 248 days, and operators may configure any progress interval.
  private static final long TICK_NANOS_MAX = Duration.ofDays(1).toNanos();

  /** The messages of the actor. */
  public sealed interface Command {}

  /** Opens a stream under an unused id; {@link Close} ends it. */
  public record Open(long streamId, WatchSink sink) implements Command {}

  /** Closes a stream with all its watches. */
  public record Close(long streamId) implements Command {}

  /** Creates a watch. */
  public record Create(long streamId, WatchRequest request) implements Command {}

  /** Refuses to create a watch; the client gets the reason in order with all other responses. */
  public record Refuse(long streamId, String reason) implements Command {}

  /** Cancels a watch. */
  public record Cancel(long streamId, long watchId) implements Command {}

  /** Requests the progress of all watches of a stream. */
  public record RequestProgress(long streamId) implements Command {}

  /** Tells all watches their progress, because their streams are about to end. */
  public record NotifyProgress() implements Command {}

  /** Runs {@code reached} once everything is handled that its sender has told the actor before. */
  public record Fence(Runnable reached) implements Command {}

  /** A full stream can take responses again. */
  public record Writable(long streamId) implements Command {}

  /** The store has changed. Revisions come in order, without gaps, and once. */
  public record Applied(List<RevisionEvents> changes, Runnable handled) implements Command {}

  /** The same without previous pairs, which the store keeps until {@code release} runs. */
  public record AppliedWithoutPrevious(Applied applied, Runnable release) implements Command {}

  /**
   * The store has reached {@code revision}, and the events since the last message are only there.
   * It keeps them until {@code release} runs.
   */
  public record Stored(long revision, Runnable release) implements Command {}

  /** A stream could not send {@code stored}; {@code last} ends the watch. */
  public record Undelivered(long streamId, Delivery.Stored stored, Delivery last)
      implements Command {}

  /** Events below {@code revision} may be removed. */
  public record Compacted(long revision) implements Command {}

  /** A snapshot at {@code revision} has replaced the store. */
  public record Restored(long revision, long compactRevision) implements Command {}

  /** Asks for the statistics of the metrics page. */
  public record GetStats(ActorRef<WatchStats> replyTo) implements Command {}

  private enum Wake implements Command {
    PROGRESS_DUE,
    CATCH_UP,
    RETRY_READ
  }

  private record ReadDone(
      HistoryRead read, @Nullable HistorySlice slice, @Nullable Throwable failure)
      implements Command {}

  /**
   * How the actor begins.
   *
   * @param limits the bounds of the hub
   * @param revision the revision of the store; the first {@link Applied} begins with the next one
   * @param compactRevision the compact revision of the store, 0 or less for none
   * @param nanos a monotonic clock, in nanoseconds
   * @param jitter a random number from 0 to below its argument
   * @param wantsPrevious is set while a watch needs the previous pairs of events
   */
  public record Settings(
      WatchLimits limits,
      long revision,
      long compactRevision,
      LongSupplier nanos,
      LongUnaryOperator jitter,
      AtomicBoolean wantsPrevious) {}

  private final TimerScheduler<Command> timers;
  private final HistoryReader history;
  private final LongSupplier nanos;
  private final WatchHub hub;
  private final AtomicBoolean wantsPrevious;
  private long tickNanos = Long.MAX_VALUE;
  private boolean catchingUp;
  private boolean readPaused;

  private WatchActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Settings settings,
      HistoryReader history) {
    super(context);
    this.timers = timers;
    this.history = history;
    this.nanos = settings.nanos();
    this.wantsPrevious = settings.wantsPrevious();
    this.hub =
        new WatchHub(
            settings.limits(), settings.revision(), settings.compactRevision(), settings.jitter());
  }

  /** The behavior of an actor with a new hub. */
  public static Behavior<Command> create(Settings settings, HistoryReader history) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new WatchActor(context, timers, settings, history)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Applied.class, this::onApplied)
        .onMessage(AppliedWithoutPrevious.class, this::onAppliedWithoutPrevious)
        .onMessage(Writable.class, this::onWritable)
        .onMessage(RequestProgress.class, this::onRequestProgress)
        .onMessage(Create.class, this::onCreate)
        .onMessage(Cancel.class, this::onCancel)
        .onMessage(Open.class, this::onOpen)
        .onMessage(Close.class, this::onClose)
        .onMessage(Refuse.class, this::onRefuse)
        .onMessage(Fence.class, this::onFence)
        .onMessage(ReadDone.class, this::onReadDone)
        .onMessage(Wake.class, this::onWake)
        .onMessage(Stored.class, this::onStored)
        .onMessage(Undelivered.class, this::onUndelivered)
        .onMessage(Compacted.class, this::onCompacted)
        .onMessage(Restored.class, this::onRestored)
        .onMessage(NotifyProgress.class, message -> onNotifyProgress())
        .onMessage(GetStats.class, this::onGetStats)
        .build();
  }

  private Behavior<Command> onApplied(Applied applied) {
    hub.onApplied(applied.changes());
    return handled(applied);
  }

  private Behavior<Command> onAppliedWithoutPrevious(AppliedWithoutPrevious bare) {
    hub.onAppliedWithoutPrevious(bare.applied().changes(), bare.release());
    return handled(bare.applied());
  }

  private Behavior<Command> handled(Applied applied) {
    wantsPrevious.set(hub.wantsPrevious());
    applied.handled().run();
    return settle();
  }

  private Behavior<Command> onStored(Stored stored) {
    hub.onStored(stored.revision(), stored.release());
    return settle();
  }

  private Behavior<Command> onUndelivered(Undelivered failed) {
    hub.onUndelivered(failed.streamId(), failed.stored(), failed.last());
    return settle();
  }

  private Behavior<Command> onWritable(Writable writable) {
    hub.onWritable(writable.streamId());
    return settle();
  }

  private Behavior<Command> onRequestProgress(RequestProgress request) {
    hub.requestProgress(request.streamId());
    return this;
  }

  private Behavior<Command> onNotifyProgress() {
    hub.notifyProgress();
    return this;
  }

  private Behavior<Command> onCreate(Create create) {
    // Before the client hears of the watch, and then writes.
    wantsPrevious.compareAndSet(false, create.request().options().prevKv());
    hub.create(create.streamId(), create.request());
    return settle();
  }

  private Behavior<Command> onCancel(Cancel cancel) {
    hub.cancel(cancel.streamId(), cancel.watchId());
    return settle();
  }

  private Behavior<Command> onOpen(Open open) {
    hub.open(open.streamId(), open.sink(), nanos.getAsLong());
    return scheduleTick();
  }

  private Behavior<Command> onClose(Close close) {
    hub.close(close.streamId());
    return scheduleTick();
  }

  private Behavior<Command> onRefuse(Refuse refuse) {
    hub.refuse(refuse.streamId(), refuse.reason());
    return this;
  }

  private Behavior<Command> onFence(Fence fence) {
    fence.reached().run();
    return this;
  }

  private Behavior<Command> onCompacted(Compacted compacted) {
    hub.onCompacted(compacted.revision());
    return settle();
  }

  private Behavior<Command> onRestored(Restored restored) {
    hub.onRestored(restored.revision(), restored.compactRevision());
    return settle();
  }

  private Behavior<Command> onGetStats(GetStats get) {
    get.replyTo().tell(hub.stats());
    return this;
  }

  private Behavior<Command> onReadDone(ReadDone done) {
    if (done.slice() != null) {
      hub.onHistory(done.read(), done.slice());
    } else {
      getContext().getLog().warn("failed to read history for watches", done.failure());
      hub.onHistoryFailed(done.read());
      readPaused = true;
      timers.startSingleTimer(Wake.RETRY_READ, RETRY);
    }
    return settle();
  }

  private Behavior<Command> onWake(Wake wake) {
    switch (wake) {
      case PROGRESS_DUE -> {
        hub.tick(nanos.getAsLong());
        tickNanos = Long.MAX_VALUE;
        return scheduleTick();
      }
      case CATCH_UP -> catchingUp = false;
      case RETRY_READ -> readPaused = false;
    }
    return settle();
  }

  /** Does one slice of the hub's work, then lets other messages pass. */
  private Behavior<Command> settle() {
    if (!catchingUp && hub.catchUp()) {
      catchingUp = true;
      getContext().getSelf().tell(Wake.CATCH_UP);
    }
    for (HistoryRead read = readPaused ? null : hub.nextRead();
        read != null;
        read = hub.nextRead()) {
      start(read);
    }
    return this;
  }

  private void start(HistoryRead read) {
    getContext()
        .pipeToSelf(
            history.read(read),
            (slice, failure) -> new ReadDone(read, failure == null ? slice : null, failure));
  }

  private Behavior<Command> scheduleTick() {
    long due = hub.nextTickNanos();
    if (due == Long.MAX_VALUE) {
      timers.cancel(Wake.PROGRESS_DUE);
    } else if (due != tickNanos) {
      long wait = Math.min(TICK_NANOS_MAX, Math.max(0, due - nanos.getAsLong()));
      timers.startSingleTimer(Wake.PROGRESS_DUE, Duration.ofNanos(wait));
    }
    tickNanos = due;
    return this;
  }
}
