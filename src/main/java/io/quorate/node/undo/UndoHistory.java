package io.quorate.node.undo;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.core.undo.UndoView;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.UndoSettings;
import io.quorate.node.store.Checkpointer;
import io.quorate.node.store.CompactionPacer;
import io.quorate.node.threads.Dispatchers;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.undo.UndoDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * A member's history beyond compaction. It runs the {@link Archiver} on a thread of its own, and
 * holds back the removal of compacted rows for a bounded time meanwhile. No failure leaves this
 * class, other than through the result of a read. Thread-safe; nothing blocks.
 */
public final class UndoHistory implements Checkpointer.Archive {
  private static final Logger LOG = FieldLogger.of(UndoHistory.class);

  /** Its name in the directory of the store. */
  static final String DIRECTORY = "undo";

  /** How long a compaction or a read waits at most, and how long without any progress. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private static final Duration STALL_MAX = Duration.ofSeconds(10);
  private static final Duration READ_POLL = Duration.ofMillis(20);
  private static final Duration EXPIRY_INTERVAL_MAX = Duration.ofMinutes(1);

  /** A large store waits longer, or the deletion of all its keys would be cut off. */
  private static final long BYTES_PER_SECOND_MIN = 8L << 20;

  /** Nothing expires until the clock has run evenly for so many intervals, in case it is wrong. */
  private static final int STEADY_INTERVALS = 10;

  /** Each holds a page or two of a megabyte. */
  private static final int READS_MAX = (int) Math.max(4, Math.min(16, Heap.MAX_BYTES >> 25));

  private interface Work {
    void run() throws IOException;
  }

  private final UndoSettings settings;
  private final MemberThreads threads;
  private final LongSupplier unixSeconds;
  private final LmdbStore store;
  private final CompactionPacer pacer;
  private final Executor writer;
  private final Executor readers;
  private final UndoDirectory directory;
  private final CompactedTimes times = new CompactedTimes();
  private final Archiver archiver;
  private final Semaphore reads = new Semaphore(READS_MAX);

  // The writer is at work while it has not reached the compact revision of the last checkpoint.
  private long compacted;
  private long reached = Long.MIN_VALUE;
  private long busySinceNanos;
  private Runnable onReached = () -> {};
  private volatile long progressNanos;
  private volatile boolean isStopped;

  // Of the writer's thread.
  private long sliceBeginNanos;
  private long lastExpirySeconds;
  private int steadyIntervals;

  /**
   * @param unixSeconds the time of the cluster
   */
  public UndoHistory(
      NodeSettings node,
      LmdbStore store,
      DiskSpace space,
      MemberThreads threads,
      LongSupplier unixSeconds,
      CompactionPacer pacer) {
    this.pacer = pacer;
    this.settings = node.space().undo();
    this.threads = threads;
    this.unixSeconds = unixSeconds;
    this.store = store;
    this.writer = threads.system().dispatchers().lookup(Dispatchers.undoWriter());
    this.readers = threads.system().dispatchers().lookup(Dispatchers.undoReaders());
    this.directory =
        new UndoDirectory(
            node.storeDir().resolve(DIRECTORY), node.cluster().id(), this::progressed);
    this.archiver = new Archiver(settings, store, directory, space, times, this::progressed);
    space.yieldFirst(directory);
  }

  /**
   * Finds the files, or deletes them if the history is off. Call it before the first checkpoint.
   */
  public synchronized void start() {
    long found = Objects.requireNonNull(store.meta()).compacted();
    compacted = found;
    beginWork(settings.isOn() ? () -> directory.load(found) : directory::purge);
    if (settings.isOn()) {
      scheduleExpiry();
    }
  }

  /** Abandons the work. */
  public void stop() {
    isStopped = true;
  }

  @Override
  public void compacting(Memtable memtable, StoreMeta last, StoreMeta next) {
    if (settings.isOn()) {
      try (DiskView view = store.openView()) {
        RevisionTimes known = RevisionTimes.beforeCheckpoint(memtable, next.revision(), view);
        times.keep(known, Math.max(0, last.compacted()), next.compacted());
      }
    }
  }

  @Override
  public synchronized void compacted(long at) {
    boolean isIdle = reached >= compacted;
    compacted = Math.max(compacted, at);
    if (isIdle && reached < compacted) {
      beginWork(() -> {});
    }
  }

  @Override
  public synchronized long settledTo(long at) {
    Duration waitMax =
        WAIT_MAX
            .plus(CompactionPacer.PACED_MAX)
            .plusSeconds(store.diskBytes() / BYTES_PER_SECOND_MIN);
    boolean isLate =
        since(busySinceNanos).compareTo(waitMax) > 0
            || since(progressNanos).compareTo(STALL_MAX) > 0;
    return !settings.isOn() || (reached < compacted && isLate) ? at : Math.min(reached, at);
  }

  @Override
  public synchronized void whenBeyond(long revision, Runnable action) {
    if (reached > revision) {
      action.run();
    } else {
      onReached = action;
    }
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(threads.clock().nanoTime() - nanos);
  }

  private void beginWork(Work first) {
    busySinceNanos = threads.clock().nanoTime();
    progressNanos = busySinceNanos;
    writer.execute(() -> {
      attempt(first);
      step();
    });
  }

  private void progressed() {
    if (isStopped) {
      throw new CancellationException();
    }
    if (since(sliceBeginNanos).compareTo(CompactionPacer.SLICE) >= 0) {
      if (reads.availablePermits() == READS_MAX && pacer.isPaced()) {
        threads.clock().park(CompactionPacer.SLICE.multipliedBy(CompactionPacer.PAUSE_FACTOR));
      }
      sliceBeginNanos = threads.clock().nanoTime();
    }
    progressNanos = threads.clock().nanoTime();
  }

  private void step() {
    long last;
    synchronized (this) {
      last = compacted;
    }
    AtomicLong done = new AtomicLong(last);
    if (settings.isOn() && !attempt(() -> done.set(archiver.step(last, unixSeconds.getAsLong())))) {
      archiver.skipTo(last);
    }
    attempt(archiver::enforceHardLimit);
    synchronized (this) {
      reached = done.get();
      onReached.run();
      onReached = () -> {};
      if (reached < compacted && !isStopped) {
        writer.execute(this::step);
      }
    }
    attempt(archiver::enforceBudget);
  }

  private boolean attempt(Work work) {
    try {
      sliceBeginNanos = threads.clock().nanoTime();
      progressed();
      work.run();
      return true;
    } catch (IOException | RuntimeException e) {
      if (!isStopped) {
        LOG.atWarn().addKeyValue("error", e.getMessage()).log("cannot write the undo history");
      }
      return false;
    }
  }

  private void scheduleExpiry() {
    Duration share = settings.retention().dividedBy(2 * STEADY_INTERVALS).plusMillis(100);
    threads.schedule(
        Collections.min(List.of(share, EXPIRY_INTERVAL_MAX)),
        () -> writer.execute(() -> attempt(this::expire)));
  }

  private void expire() throws IOException {
    scheduleExpiry();
    long now = unixSeconds.getAsLong();
    boolean isSteady =
        Math.abs(now - lastExpirySeconds) <= STEADY_INTERVALS * EXPIRY_INTERVAL_MAX.toSeconds();
    steadyIntervals = isSteady ? Math.min(STEADY_INTERVALS, steadyIntervals + 1) : 0;
    lastExpirySeconds = now;
    if (steadyIntervals == STEADY_INTERVALS) {
      archiver.expire(now);
    }
    archiver.enforceBudget();
  }

  /**
   * What precedes a view with the compact revision {@code at}, for its times and its reach only.
   */
  public UndoView outline(long at) {
    return new UndoView(directory.files(), at, settings.excluded());
  }

  /**
   * Runs {@code read}, perhaps repeatedly, on what precedes a view with the compact revision {@code
   * at}.
   */
  public <T> CompletionStage<T> read(long at, Function<UndoView, T> read) {
    if (at <= 0 || !settings.isOn()) {
      return CompletableFuture.completedFuture(outline(at)).thenApply(read);
    }
    return whenSettled(
        at,
        readers,
        () -> directory.read(files -> read.apply(new UndoView(files, at, settings.excluded()))));
  }

  /** Deletes what compactions up to revision {@code at} have retired; returns the bytes freed. */
  public CompletionStage<Long> purge(long at) {
    return remove(at, () -> archiver.purge(at, unixSeconds.getAsLong()));
  }

  /** The same, but only for the values of {@code keys}. */
  public CompletionStage<Long> erase(long at, KeyRange keys) {
    return remove(at, () -> directory.erase(keys, entry -> true));
  }

  /** The same for the values of {@link SecretErasure}, of which it logs the number. */
  public CompletionStage<Long> eraseSecrets(long at) {
    return remove(
        at,
        () -> {
          long erased = SecretErasure.run(directory, store, at);
          LOG.atInfo()
              .addKeyValue("erased-values", erased)
              .addKeyValue("compact-revision", at)
              .log("erased values that may be secrets from the undo history");
        });
  }

  private CompletionStage<Long> remove(long at, Work removal) {
    return whenSettled(
        at,
        writer,
        () -> {
          long bytes = directory.bytes();
          try {
            removal.run();
            return Math.max(0, bytes - directory.bytes());
          } catch (IOException e) {
            throw new EtcdException(
                EtcdError.Code.INTERNAL, "cannot purge the undo history: " + FileErrors.reason(e));
          }
        });
  }

  private <T> CompletionStage<T> whenSettled(long at, Executor executor, Supplier<T> work) {
    if (!reads.tryAcquire()) {
      return CompletableFuture.failedFuture(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
    }
    CompletableFuture<Boolean> settled = new CompletableFuture<>();
    poll(at, threads.clock().nanoTime(), settled);
    return settled
        .thenApplyAsync(any -> work.get(), executor)
        .whenComplete((result, failure) -> reads.release());
  }

  private void poll(long at, long beginNanos, CompletableFuture<Boolean> settled) {
    if (settledTo(at) == at) {
      settled.complete(true);
    } else if (isStopped || since(beginNanos).compareTo(WAIT_MAX) > 0) {
      settled.completeExceptionally(EtcdError.TIMEOUT.exception());
    } else {
      threads.schedule(READ_POLL, () -> poll(at, beginNanos, settled));
    }
  }

  /** Writes the metrics. */
  public void writeTo(MetricsText page) {
    UndoView view;
    synchronized (this) {
      view = outline(reached);
    }
    new UndoMetrics(view, unixSeconds.getAsLong()).writeTo(page);
    page.gauge(
            "quorate_undo_retention_seconds",
            "How long compacted revisions are kept; 0 if they are not.",
            settings.isOn() ? settings.retention().toSeconds() : 0)
        .gauge("quorate_undo_bytes", "Size of the undo history on disk.", directory.bytes());
  }
}
