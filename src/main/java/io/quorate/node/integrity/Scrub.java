package io.quorate.node.integrity;

import io.quorate.base.Bytes;
import io.quorate.lmdb.CorruptStoreException;
import io.quorate.lmdb.LmdbStore;
import io.quorate.mvcc.DiskView;
import io.quorate.mvcc.RevisionRow;
import io.quorate.node.raft.MemberState;
import io.quorate.node.threads.MemberThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the whole store periodically, in small steps, to find corruption while other members can
 * still repair it. It checks the checksum of each row in the tables of keys and of revisions. It
 * also compares digests of revisions with other members, since a row may be wrong together with its
 * checksum. One step at a time, on the reader pool.
 */
final class Scrub {
  private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);

  /** The rows that one step reads, in a few milliseconds. */
  static final int STEP_ROWS = 1_000;

  /** The bytes of rows after which a step ends. */
  static final long STEP_BYTES = 1L << 20;

  /** The pause between two steps: a million keys take one or two minutes. */
  private static final Duration STEP_EVERY = Duration.ofMillis(50);

  /**
   * How many times as long as a step the pause after it is at least. A store beyond the page cache
   * would otherwise keep the disk busy all the time.
   */
  private static final int PAUSE_FACTOR = 20;

  /** The most steps skipped after a slow one, which something else may have delayed: 2 s. */
  private static final int SLOW_STEPS_MAX = 40;

  /** The steps skipped after one that other members took part in: 200 ms. */
  private static final int COMPARED_STEPS = 3;

  /** The steps skipped before a failed comparison is repeated: one second. */
  private static final int AGAIN_STEPS = 20;

  /**
   * How often a comparison is tried: other members may have to write the rows first, or to finish a
   * compaction.
   */
  private static final int TRIES_MAX = 15;

  /** The steps skipped between two scrubs of the store: ten minutes. */
  private static final int IDLE_STEPS = 12_000;

  private static final CompletionStage<?> NO_COMPARISON = CompletableFuture.completedStage(false);

  private final CorruptionChecker checker;
  private final LmdbStore disk;
  private final MemberState state;
  private final MemberThreads threads;
  private @Nullable Bytes nextKey = Bytes.EMPTY;
  private long nextRevision;
  private int tries;
  private int idle;
  private long rows;
  // The thread that has set it owns the fields above.
  private final AtomicBoolean running = new AtomicBoolean();

  Scrub(CorruptionChecker checker, LmdbStore disk, MemberState state, MemberThreads threads) {
    this.checker = checker;
    this.disk = disk;
    this.state = state;
    this.threads = threads;
  }

  void start() {
    threads.scheduleRepeatedly(STEP_EVERY, this::tick);
  }

  /** Starts a step on the reader pool, since the shared threads must not wait for the disk. */
  private void tick() {
    if (!running.compareAndSet(false, true)) {
      return;
    }
    if (idle > 0) {
      idle--;
    } else if (!checker.isQuarantined()) {
      threads.readerPool().execute(this::step);
      return;
    }
    running.set(false);
  }

  private void step() {
    long begin = System.nanoTime();
    CompletionStage<?> comparison = NO_COMPARISON;
    try (DiskView view = disk.openView()) {
      if (nextKey != null) {
        nextKey = readKeys(view, nextKey);
      } else {
        comparison = readRevisions(view);
      }
    } catch (CorruptStoreException e) {
      checker.fail(e);
    } catch (IllegalStateException e) {
      // The store was closed, or replaced by a snapshot.
      LOG.debug("a step of the scrub failed", e);
    } finally {
      int skipped = stepsSkippedAfter(Duration.ofNanos(System.nanoTime() - begin));
      comparison.whenComplete(
          (done, failure) -> {
            idle = Math.max(idle, skipped);
            running.set(false);
          });
    }
  }

  /** The steps to skip after one that has read for the time {@code took}. */
  static int stepsSkippedAfter(Duration took) {
    return (int) Math.min(SLOW_STEPS_MAX, took.toNanos() * PAUSE_FACTOR / STEP_EVERY.toNanos());
  }

  /** Reads keys from {@code from} on; returns the next key, or null at the end. */
  static @Nullable Bytes readKeys(DiskView view, Bytes from) {
    long bytes = 0;
    try (DiskView.KeyCursor cursor = view.keys(from, null)) {
      for (int left = STEP_ROWS; cursor.next(); left--) {
        if (left <= 0 || bytes >= STEP_BYTES) {
          return cursor.row(false).key();
        }
        bytes += cursor.row(true).countedBytes();
      }
    }
    return null;
  }

  /** Reads some revisions; completes when the other members have answered, if they are asked. */
  private CompletionStage<?> readRevisions(DiskView view) {
    RangeDigests.Scanned scanned =
        RangeDigests.scan(
            view, nextRevision, Long.MAX_VALUE, STEP_ROWS, STEP_BYTES, row -> checkKey(view, row));
    if (scanned.rows() == 0 || state.members().size() < 2) {
      advance(scanned);
      return NO_COMPARISON;
    }
    LmdbStore.FullyCompacted settled = LmdbStore.fullyCompacted(view);
    if (settled == null) {
      compared(scanned, false);
      return NO_COMPARISON;
    }
    RangeDigests.Range range =
        new RangeDigests.Range(nextRevision, scanned.last(), settled.compacted(), scanned.rows());
    return checker
        .rangeDigests()
        .compare(range, scanned.digest())
        .whenComplete((heard, failure) -> compared(scanned, failure == null && heard));
  }

  /** Compares the row of a revision with that of its key: both were written together. */
  private static void checkKey(DiskView view, RevisionRow row) {
    RevisionRow newest = view.newest(row.key());
    if (newest == null
        || newest.revision().isBefore(row.revision())
        || (newest.revision().equals(row.revision()) && !newest.equals(row))) {
      throw new CorruptStoreException(
          "key " + row.key() + " differs from its row at revision " + row.main());
    }
  }

  private void compared(RangeDigests.Scanned scanned, boolean heard) {
    tries++;
    if (heard || tries >= TRIES_MAX) {
      idle = COMPARED_STEPS;
      advance(scanned);
    } else {
      idle = AGAIN_STEPS;
    }
  }

  private void advance(RangeDigests.Scanned scanned) {
    tries = 0;
    rows += scanned.rows();
    nextRevision = scanned.last() + 1;
    if (!scanned.more()) {
      LOG.debug("read all {} revisions of the store", rows);
      nextKey = Bytes.EMPTY;
      nextRevision = 0;
      rows = 0;
      idle = IDLE_STEPS;
    }
  }
}
