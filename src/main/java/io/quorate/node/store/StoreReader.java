package io.quorate.node.store;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MemtableView;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.threads.RelayPool;
import io.quorate.platform.heap.CopyBudget;
import io.quorate.platform.time.Clock;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the newest applied state: it joins the memtables with a view of the disk of the same epoch.
 * Any thread. A read must be short or work in slices, since an open view pins pages of the disk.
 *
 * <p>While its view is open, a read has room in the {@link CopyBudget} for the value at hand. So it
 * must decompress and encode large values in the view, and reserve what it keeps of them.
 */
public final class StoreReader {
  /** How often a read checks whether the store has been replaced, which takes milliseconds. */
  private static final Duration REPLACING_POLL = Duration.ofNanos(500_000);

  /** After so many epochs both memtables of a view are on disk, and nothing else refers to them. */
  private static final int OUTLIVED_EPOCHS = 3;

  /** Ends a read whose memtables have been replaced. */
  private static final class OutlivedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    OutlivedException() {
      super(null, null, false, false);
    }
  }

  /** Ends a read that may not wait for room. */
  private static final class NoRoomException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoRoomException() {
      super(null, null, false, false);
    }
  }

  /** Makes the view of a read. */
  private interface Join {
    StoreView of(MemtableView memory, DiskView view, CopyBudget.Room room);
  }

  private final LmdbStore disk;
  private final ReaderBudget budget;
  private final Clock clock;
  private final Consumer<CorruptStoreException> onCorruption;
  private volatile MemtableView recent;
  private volatile boolean current = true;
  // Counts replacements of the store. A second one can begin before the end of the first is known.
  private final AtomicInteger replacementsBegun = new AtomicInteger();
  private final AtomicInteger replacementsDone = new AtomicInteger();

  /**
   * @param onCorruption is told when a read finds corruption
   */
  public StoreReader(
      Clock clock,
      LmdbStore disk,
      ReaderBudget budget,
      MemtableView recent,
      Consumer<CorruptStoreException> onCorruption) {
    this.disk = disk;
    this.budget = budget;
    this.clock = clock;
    this.onCorruption = onCorruption;
    this.recent = recent;
  }

  /**
   * Until the next {@link #publish}, watches and leases may know more than reads see. For the
   * thread that applies entries.
   */
  public void beginBatch() {
    current = false;
  }

  /** Makes {@code next} visible to reads. For the thread that applies entries. */
  public void publish(MemtableView next) {
    MemtableView last = recent;
    Check.that(
        next.revision() >= last.revision()
            && next.compacted() >= last.compacted()
            && next.epoch() >= last.epoch(),
        "reads would go back from revision %d to an earlier state of %d",
        last.revision(),
        next.revision());
    recent = next;
    current = true;
  }

  /** Whether reads see everything that any client may have been told, by watches and leases too. */
  public boolean isCurrent() {
    return current;
  }

  /** The store is about to be replaced: reads wait. For the thread that replaces it. */
  public void replacing() {
    replacementsBegun.incrementAndGet();
  }

  /** The store has been replaced; {@code next} belongs to the new one. */
  public void replaced(MemtableView next) {
    recent = next;
    replacementsDone.incrementAndGet();
  }

  /** The newest visible revision. */
  public long revision() {
    return recent.revision();
  }

  /** The number of keys; empty while those of a store without that number are being counted. */
  public OptionalLong keyCount() {
    return disk.keyCount(recent);
  }

  /** The revision of the last compaction, or -1. */
  public long compacted() {
    return recent.compacted();
  }

  /**
   * Runs {@code read} on the newest state, on this thread, until it returns a result. If it meets a
   * damaged row, it fails with "server stopped", after which clients try another member.
   */
  public <T> T read(Function<StoreView, @Nullable T> read) {
    return read((memory, view, room) -> waiting(memory, view, room, () -> {}), read);
  }

  /**
   * Like {@link #read}, for a read that may take long. A view keeps its memtables in the heap, so a
   * few such reads beside writes would exhaust it. If these memtables are replaced meanwhile, the
   * read ends with an exception, and runs once more on the last checkpoint, which contains them.
   * That run draws on the {@link ReaderBudget}.
   */
  public <T> T readRestartable(Function<StoreView, @Nullable T> read) {
    try {
      return read(
          (memory, view, room) -> waiting(memory, view, room, monitor(memory.epoch())), read);
    } catch (OutlivedException outlived) {
      try (ReaderBudget.Claim claim = budget.open(() -> {})) {
        return read((_, view, room) -> waiting(checkpointIn(view), view, room, claim::check), read);
      }
    }
  }

  private Runnable monitor(long epoch) {
    return () -> {
      if (recent.epoch() - epoch >= OUTLIVED_EPOCHS) {
        throw new OutlivedException();
      }
    };
  }

  private static MemtableView checkpointIn(DiskView view) {
    StoreMeta meta = Objects.requireNonNull(MetaRows.stateOf(view), "no checkpoint").meta();
    return new KvStore(meta.revision(), meta.compacted(), 0).memtables();
  }

  /** A view that waits for room, and leaves it to others at intervals. */
  private static StoreView waiting(
      MemtableView memory, DiskView view, CopyBudget.Room room, Runnable monitor) {
    Runnable atIntervals =
        () -> {
          room.release();
          monitor.run();
        };
    return listening(memory, view, atIntervals, room::fit);
  }

  private static StoreView impatient(MemtableView memory, DiskView view, CopyBudget.Room room) {
    IntConsumer fit =
        valueBytes -> {
          if (!room.tryFit(valueBytes)) {
            throw new NoRoomException();
          }
        };
    return listening(memory, view, () -> {}, fit);
  }

  private static StoreView listening(
      MemtableView memory, DiskView view, Runnable monitor, IntConsumer beforeValue) {
    view.beforeEachValue(beforeValue);
    return new StoreView(memory, view, monitor, beforeValue);
  }

  private <T> T read(Join join, Function<StoreView, @Nullable T> read) {
    while (true) {
      T result = tryRead(join, read);
      if (result != null) {
        return result;
      }
      clock.park(REPLACING_POLL);
    }
  }

  /**
   * Like {@link #read}, but null while the store is being replaced, or a large value finds no room.
   * For threads that must not wait, since the replacement may need them.
   */
  public <T> @Nullable T tryRead(Function<StoreView, @Nullable T> read) {
    try {
      return tryRead(StoreReader::impatient, read);
    } catch (NoRoomException noRoom) {
      return null;
    }
  }

  private <T> @Nullable T tryRead(Join join, Function<StoreView, @Nullable T> read) {
    RelayPool.releaseUrgent();
    while (true) {
      int replacements = replacementsDone.get();
      if (replacementsBegun.get() != replacements) {
        return null;
      }
      MemtableView memory = recent;
      try (CopyBudget.Room room = CopyBudget.OF_PROCESS.open();
          DiskView view = disk.openView()) {
        // Within one epoch the memtables contain everything that the disk lacks. In another epoch
        // the view may be newer than the memtables, or lack rows that these have dropped.
        if (replacementsBegun.get() == replacements && recent.epoch() == memory.epoch()) {
          return read.apply(join.of(memory, view, room));
        }
      } catch (CorruptStoreException e) {
        onCorruption.accept(e);
        throw EtcdError.STOPPED.exception();
      }
    }
  }
}
