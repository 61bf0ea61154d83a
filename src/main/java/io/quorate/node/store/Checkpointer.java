package io.quorate.node.store;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.NodeSettings.CompactionPace;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreCopy;
import io.quorate.storage.lmdb.StoreImport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The actor that writes the store on disk, on a thread of its own; nothing else writes it. It
 * writes checkpoints. Between them it compacts and counts keys, in bounded steps, and completes
 * defragmentations. If a checkpoint or a step of a compaction finds the disk full, the actor waits
 * for room. If a compaction meets a damaged row, it pauses until that is repaired: the member needs
 * no compaction to serve, and the scrub decides what the damage means.
 */
public final class Checkpointer extends AbstractBehavior<Checkpointer.Command> {
  private static final Logger LOG = FieldLogger.of(Checkpointer.class);

  /** The messages of the actor. */
  public sealed interface Command {}

  /** Writes an immutable memtable, with the metadata of the checkpoint. */
  public record Write(Memtable memtable, StoreMeta meta) implements Command {}

  /**
   * Removes the rows that compaction at revision {@code at} made obsolete; its checkpoint has been
   * written.
   */
  public record Compact(long previous, long at) implements Command {}

  /** Copies the store into a smaller file, and continues with that one. */
  public record Defragment(CompletableFuture<Done> done) implements Command {}

  /** Replaces the store by a snapshot; {@link InstallListener} hears of the result. */
  public record Install(StoreImport content) implements Command {}

  private record Copied(@Nullable Path copy, @Nullable Throwable failure) implements Command {}

  private enum Signal implements Command {
    COMPACT_STEP,
    COUNT_STEP
  }

  /** The result of a request. */
  public enum Done {
    /** The only value. */
    DONE
  }

  /**
   * What the actor works with.
   *
   * @param hold the reads that delay compaction
   * @param readers the reads that keep pages from being reused
   * @param hashes keeps the hash of each compaction
   * @param onWritten is told the applied index of each checkpoint
   * @param onRemoved is told of each step of a compaction
   * @param onMemtableWritten is told the bytes of the rows on disk after a checkpoint
   * @param installation is told when the store is replaced
   * @param onDamage is told when a compaction has met a damaged row
   * @param requests changes with each request, to which a defragmentation yields
   */
  public record Dependencies(
      CompactionHold hold,
      ReaderBudget readers,
      Archive archive,
      HashCache hashes,
      CompactionPacer pacer,
      LongConsumer onWritten,
      CompactionListener onRemoved,
      LongConsumer onMemtableWritten,
      InstallListener installation,
      Consumer<CorruptStoreException> onDamage,
      LongSupplier requests,
      MemberThreads threads) {}

  /** Keeps what compactions remove. */
  public interface Archive {
    /** The checkpoint of {@code memtable} is about to raise the compact revision. */
    default void compacting(Memtable memtable, StoreMeta last, StoreMeta next) {}

    /** The store on disk has the compact revision {@code at}. */
    default void compacted(long at) {}

    /**
     * Returns the revision up to which the compaction at {@code at} may remove rows. That is the
     * revision that the archive has copied so far, but at most {@code at}. If the archive is off,
     * or its copy has timed out, the result is {@code at}, so that the compaction stops waiting.
     */
    long settledTo(long at);

    /** Runs {@code action} once, as soon as the archive has copied more than {@code revision}. */
    default void whenBeyond(long revision, Runnable action) {}
  }

  /** Hears when the store is replaced. */
  public interface InstallListener {
    /** The store is about to be replaced. */
    void begins();

    /** The store has been replaced. */
    void done();
  }

  /** Hears of the progress of compaction. */
  public interface CompactionListener {
    /** A step is done, and the rows on disk count {@code diskBytes}. */
    void removed(long diskBytes, TimedStep step);
  }

  /**
   * A step of a compaction.
   *
   * @param result what it has done
   * @param nanos how long it took
   * @param nanosSinceFirst how long ago the first step of the compaction began
   */
  public record TimedStep(LmdbStore.CompactionStep result, long nanos, long nanosSinceFirst) {}

  /** A compaction of which a step at {@code beginNanos} was, or will be, the first. */
  private record Running(long at, long beginNanos, boolean hasOvertaken) {}

  /** The pause before a step that a read or the archive delays is tried again. */
  private static final Duration HELD_PAUSE = Duration.ofMillis(100);

  /** The pause before a step that has met a damaged row is tried again. */
  private static final Duration DAMAGED_PAUSE = Duration.ofSeconds(10);

  /** Above this size of the rows on disk, compaction does not compute a hash. */
  private static final long HASH_BYTES_MAX = 1L << 30;

  /** How long a hash that is not paced runs at a time: checkpoints wait for it. */
  private static final Duration HASH_SLICE_MAX = Duration.ofMillis(200);

  /** A paced step removes fewer rows, since the log's syncs wait for the pages that it changes. */
  private static final int PACED_ROWS_MAX = 100;

  private static final Duration PACED_PAUSE_MAX = Duration.ofMillis(100);

  /** The keys that one step counts, in about a millisecond: checkpoints wait for it. */
  private static final int COUNT_ROWS_MAX = 5_000;

  /** What the pause after such a step exceeds the step by. */
  private static final Duration COUNT_PAUSE = Duration.ofMillis(10);

  private final LmdbStore store;
  private final DiskSpace space;
  private final Clock clock;
  private final CompactionPace pace;
  private final Dependencies dependencies;
  private final TimerScheduler<Command> timers;
  // Of the running compaction and the first one that overtakes it. Rows are removed afterwards.
  private final Queue<KeyValueHash.Hasher> hashers = new ArrayDeque<>();
  private @Nullable Running compaction;
  private @Nullable CompletableFuture<Done> defragmenting;
  private @Nullable Install pendingInstall;

  private Checkpointer(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LmdbStore store,
      DiskSpace space,
      CompactionPace pace,
      Dependencies dependencies) {
    super(context);
    this.timers = timers;
    this.store = store;
    this.space = space;
    this.clock = dependencies.threads().clock();
    this.pace = pace;
    this.dependencies = dependencies;
    resumeCompaction();
    context.getSelf().tell(Signal.COUNT_STEP);
  }

  /**
   * The behavior of an actor that first resumes an unfinished compaction.
   *
   * @param pace how fast compactions remove rows
   */
  public static Behavior<Command> create(
      LmdbStore store, DiskSpace space, CompactionPace pace, Dependencies dependencies) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new Checkpointer(context, timers, store, space, pace, dependencies)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Write.class, this::onWrite)
        .onMessage(Compact.class, this::onCompact)
        .onMessage(Defragment.class, this::onDefragment)
        .onMessage(Copied.class, this::onCopied)
        .onMessage(Install.class, this::onInstall)
        .onMessageEquals(Signal.COMPACT_STEP, this::onStep)
        .onMessageEquals(Signal.COUNT_STEP, this::onCountStep)
        .build();
  }

  private void resumeCompaction() {
    StoreMeta meta = store.meta();
    long compacted = meta == null ? KvStore.NEVER_COMPACTED : meta.compacted();
    dependencies.hold().opened(compacted);
    long finished = store.compactionProgress().finished();
    if (meta != null && meta.compacted() > finished) {
      // The process ended during this compaction; the hash from before it is lost.
      compaction = new Running(meta.compacted(), clock.nanoTime(), false);
      dependencies.hashes().compactionStarted(meta.compacted());
      dependencies.pacer().begin();
      scheduleStep(pace.pause());
    }
    dependencies.archive().compacted(compacted);
  }

  private Behavior<Command> onWrite(Write write) {
    StoreMeta last = Objects.requireNonNull(store.meta());
    StoreMeta next = write.meta();
    Check.that(
        next.appliedIndex() >= last.appliedIndex()
            && next.revision() >= last.revision()
            && next.compacted() >= last.compacted(),
        "checkpoint %s follows %s",
        next,
        last);
    Check.that(pendingInstall == null, "checkpoint %s of a store that is to be replaced", next);
    if (next.compacted() > last.compacted()) {
      dependencies.archive().compacting(write.memtable(), last, next);
      if (compaction == null) {
        dependencies.pacer().begin();
      } else {
        dependencies.pacer().overtaken();
      }
    }
    dependencies.readers().beforeWrite(() -> store.pageBytesFor(write.memtable()));
    long diskBytes = space.whenRoom(() -> store.writeCheckpoint(write.memtable(), next));
    dependencies.archive().compacted(next.compacted());
    dependencies.onMemtableWritten().accept(diskBytes);
    dependencies.onWritten().accept(next.appliedIndex());
    return this;
  }

  private Behavior<Command> onCompact(Compact request) {
    long durable = Objects.requireNonNull(store.meta()).compacted();
    Check.that(
        request.at() == durable,
        "compaction at %d after a checkpoint of %d",
        request.at(),
        durable);
    Running running = compaction;
    if ((running == null || !running.hasOvertaken()) && store.diskBytes() <= HASH_BYTES_MAX) {
      try (DiskView view = store.openView()) {
        hashers.add(KeyValueHash.Hasher.ofCompaction(view, request.previous(), request.at()));
      } catch (CorruptStoreException e) {
        dependencies.onDamage().accept(e);
      }
    }
    // A compaction that begins before the last one has ended takes over its work.
    compaction =
        new Running(
            request.at(),
            running == null ? clock.nanoTime() : running.beginNanos(),
            running != null);
    return onStep();
  }

  private Behavior<Command> onStep() {
    Running running = compaction;
    try {
      if (running != null && defragmenting != null) {
        discountObsolete(running);
      } else if (running != null) {
        step(running);
      }
    } catch (CorruptStoreException e) {
      suspend(e);
    }
    return this;
  }

  /** The step has changed nothing. Calls that wait for the compaction fail until it goes on. */
  private void suspend(CorruptStoreException damage) {
    if (dependencies.hashes().compactionSuspended()) {
      LOG.atError()
          .addKeyValue("finding", damage.getMessage())
          .log("a compaction has found damage, and waits for the repair");
    }
    dependencies.onDamage().accept(damage);
    scheduleStep(DAMAGED_PAUSE);
  }

  private void step(Running running) {
    boolean isPaced = dependencies.pacer().isPaced();
    if (!hashFor(isPaced ? CompactionPacer.SLICE : HASH_SLICE_MAX)) {
      scheduleStep(isPaced ? pacedPauseAfter(CompactionPacer.SLICE) : Duration.ZERO);
      return;
    }
    // Rows are found right behind the archive, while their pages are still cached.
    long settled = dependencies.archive().settledTo(running.at());
    if (settled < running.at() && !store.canCompactBefore(settled)) {
      scheduleStep(HELD_PAUSE);
      if (!isPaced) {
        ActorRef<Command> self = getContext().getSelf();
        dependencies.archive().whenBeyond(settled, () -> self.tell(Signal.COMPACT_STEP));
      }
      return;
    }
    if (!dependencies.hold().mayRemove(running.at())) {
      scheduleStep(HELD_PAUSE);
      return;
    }
    long begin = clock.nanoTime();
    int rowsMax = isPaced ? Math.min(PACED_ROWS_MAX, pace.rowsMax()) : pace.rowsMax();
    dependencies.readers().beforeWrite(() -> 0);
    LmdbStore.CompactionStep step =
        space.whenRoom(() -> store.compact(running.at(), settled, rowsMax));
    dependencies.hashes().compactionContinues();
    // First, so that a client that has waited for the compaction finds all of it in the metrics.
    Duration took = report(running, step, begin);
    if (step.finished()) {
      compaction = null;
      dependencies.hashes().compactionFinished(running.at());
    } else {
      scheduleStep(pauseAfter(took, isPaced, step.removed() > 0));
    }
  }

  /**
   * A defragmentation catches up only with rows that were added, so none is removed before it ends.
   * Until then, obsolete rows are only taken out of the quota.
   */
  private void discountObsolete(Running running) {
    long begin = clock.nanoTime();
    boolean isFinished = store.findObsolete(running.at(), pace.rowsMax());
    Duration took = report(running, new LmdbStore.CompactionStep(0, false), begin);
    if (!isFinished) {
      scheduleStep(pauseAfter(took, false, false));
    }
  }

  /** Returns how long the step took. */
  private Duration report(Running running, LmdbStore.CompactionStep step, long beginNanos) {
    long now = clock.nanoTime();
    TimedStep timed = new TimedStep(step, now - beginNanos, now - running.beginNanos());
    dependencies.onRemoved().removed(store.countedBytes(), timed);
    return Duration.ofNanos(timed.nanos());
  }

  /** Returns whether no hash is left to compute. Damaged rows have none, but may be removed. */
  private boolean hashFor(Duration slice) {
    long end = clock.nanoTime() + slice.toNanos();
    while (!hashers.isEmpty()) {
      try (DiskView view = store.openView()) {
        KeyValueHash hash = hashers.element().step(view, () -> clock.nanoTime() - end < 0);
        if (hash == null) {
          return false;
        }
        dependencies.hashes().add(hash);
      } catch (CorruptStoreException e) {
        dependencies.onDamage().accept(e);
      }
      hashers.remove();
    }
    return true;
  }

  private Behavior<Command> onCountStep() {
    long begin = clock.nanoTime();
    try {
      if (!store.countKeys(COUNT_ROWS_MAX)) {
        Duration took = Duration.ofNanos(clock.nanoTime() - begin);
        timers.startSingleTimer(Signal.COUNT_STEP, took.plus(COUNT_PAUSE));
      }
    } catch (RuntimeException e) {
      // Only a metric is missing. The scrub judges damaged rows.
      LOG.debug("cannot count the keys", e);
    }
    return this;
  }

  /** At least as long as the step. The configured pause lets the log sync between two removals. */
  private Duration pauseAfter(Duration step, boolean isPaced, boolean hasRemoved) {
    return Collections.max(
        List.of(step, hasRemoved ? pace.pause() : step, isPaced ? pacedPauseAfter(step) : step));
  }

  private static Duration pacedPauseAfter(Duration step) {
    return Collections.min(
        List.of(step.multipliedBy(CompactionPacer.PAUSE_FACTOR), PACED_PAUSE_MAX));
  }

  private void scheduleStep(Duration pause) {
    timers.startSingleTimer(Signal.COMPACT_STEP, pause);
  }

  private Behavior<Command> onDefragment(Defragment request) {
    if (defragmenting != null) {
      request.done().completeExceptionally(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
      return this;
    }
    defragmenting = request.done();
    getContext().pipeToSelf(beginCopy(), Copied::new);
    return this;
  }

  private CompletionStage<Path> beginCopy() {
    try {
      dependencies.readers().beforeWrite(() -> 0);
      Runnable checkRoom = space.admitCopy(store.copyBytes());
      StoreCopy copy = store.beginDefragmentation();
      Executor pool = dependencies.threads().readerPool();
      return BulkWorkThrottle.ofDisk(dependencies.requests(), dependencies.threads())
          .repeat(
              () -> {
                checkRoom.run();
                return copy.next();
              },
              pool)
          .whenCompleteAsync((done, failure) -> copy.close(), pool)
          .thenApply(done -> copy.dir());
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Behavior<Command> onInstall(Install install) throws IOException {
    if (defragmenting != null) {
      // A defragmentation is copying the store that is to be replaced, and its copy is to be the
      // next generation.
      pendingInstall = install;
      return this;
    }
    dependencies.installation().begins();
    dependencies.hold().breakAll();
    long replacedBytes = store.fileBytes();
    store.install(install.content());
    dependencies.readers().replaced(replacedBytes);
    // Reads that have begun meanwhile have seen the old store.
    dependencies.hold().breakAll();
    timers.cancel(Signal.COMPACT_STEP);
    compaction = null;
    hashers.clear();
    dependencies.hashes().compactionContinues();
    resumeCompaction();
    getContext().getSelf().tell(Signal.COUNT_STEP);
    StoreMeta meta = store.meta();
    if (compaction == null && meta != null) {
      // The snapshot replaces unfinished compactions: nobody needs to wait for these.
      dependencies.hashes().compactionFinished(Math.max(0, meta.compacted()));
    }
    dependencies.installation().done();
    return this;
  }

  private Behavior<Command> onCopied(Copied copied) throws IOException {
    CompletableFuture<Done> request = defragmenting;
    defragmenting = null;
    if (request == null) {
      return this;
    }
    Install install = pendingInstall;
    if (install != null) {
      pendingInstall = null;
      request.completeExceptionally(new IOException("the store was replaced by a snapshot"));
      return onInstall(install);
    }
    Path copy = copied.copy();
    Throwable failure = copy == null ? copied.failure() : switchTo(copy);
    if (failure == null) {
      request.complete(Done.DONE);
    } else {
      LOG.atWarn().addKeyValue("error", String.valueOf(failure)).log("defragmentation failed");
      request.completeExceptionally(failure);
    }
    return onStep();
  }

  /** Returns the failure if the rest of the copy did not fit; the store is unchanged then. */
  private @Nullable Throwable switchTo(Path copy) throws IOException {
    try {
      long replacedBytes = store.fileBytes();
      store.finishDefragmentation(copy);
      dependencies.readers().replaced(replacedBytes);
      return null;
    } catch (DiskFullException e) {
      return e;
    }
  }
}
