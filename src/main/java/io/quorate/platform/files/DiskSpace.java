package io.quorate.platform.files;

import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * The account of a member's disks. Each {@link Volume} has a reserve, below which the member is
 * short of space. A copy of the store may borrow half of the reserve, and a write that finds a disk
 * full waits for room. Thread-safe; only the methods that say so block.
 */
public final class DiskSpace {
  /** A write that can be repeated from its beginning after it has failed. */
  @FunctionalInterface
  public interface Write<T, E extends Exception> {
    /** Writes, and returns the result. */
    T run() throws E;
  }

  /** Files beside the store that give way to everything else. Thread-safe. */
  public interface Expendable {
    /** Their size. */
    long bytes();

    /** Deletes some, until at most {@code bytesMax} are left. */
    void shrinkTo(long bytesMax);
  }

  private static final Logger LOG = FieldLogger.of(DiskSpace.class);

  /** How often a waiting write looks for more free space. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** After so many polls it tries again anyway, since not every quota shows in the free space. */
  private static final int POLLS_MAX = 40;

  /** How long a loan outlasts the last step of its copy: the replaced store is freed slowly. */
  static final Duration LOAN_MAX = Duration.ofMinutes(1);

  /** How long a refused snapshot counts. While it is needed, the leader offers it every second. */
  static final Duration REFUSAL_MAX = Duration.ofSeconds(10);

  private final Path journal;
  private final Path store;
  private final Function<Path, Volume> volumes;
  private final Clock clock;
  private final AtomicInteger waitingWrites = new AtomicInteger();
  private volatile Optional<Expendable> expendable = Optional.empty();
  private volatile LongSupplier freePageBytes = () -> 0;
  private volatile boolean stopped;
  private volatile Volume tightest = Volume.UNKNOWN;
  private volatile boolean isShort;
  private volatile long lentUntilNanos;
  private volatile long refusedUntilNanos;

  /**
   * The disks of two directories, which may not exist yet.
   *
   * @param volumes {@link Volume#of}, except in tests
   */
  public DiskSpace(Path journal, Path store, Function<Path, Volume> volumes, Clock clock) {
    this.journal = journal;
    this.store = store;
    this.volumes = volumes;
    this.clock = clock;
    this.lentUntilNanos = clock.nanoTime();
    this.refusedUntilNanos = lentUntilNanos;
  }

  /** The disk of {@code dir} for a tool, whose writes fail if it is full. */
  public static DiskSpace withoutWaiting(Path dir) {
    DiskSpace space = new DiskSpace(dir, dir, Volume::of, Clock.SYSTEM);
    space.stopWaiting();
    return space;
  }

  /**
   * Asks the disks for their free space. Blocks. One thread at a time.
   *
   * @param unwrittenBytes what the store holds only in memory; it counts as used
   */
  public void measure(long unwrittenBytes) {
    long reusable = freePageBytes.getAsLong();
    long growth = Math.max(0, unwrittenBytes - reusable);
    Volume ofStore = makeRoom(growth).minus(growth);
    Volume ofLog = volumes.apply(journal);
    Volume least = ofLog.spareBytes() < ofStore.spareBytes() ? ofLog : ofStore;
    // A copy ends at half of the reserve, so something else has taken the third quarter.
    boolean isLent = isBefore(lentUntilNanos) && least.freeBytes() >= least.reserveBytes() / 4;
    // Half of the reserve is for checkpoints, which free pages hold as well.
    boolean hasStore = least.totalBytes() == ofStore.totalBytes();
    long held = hasStore ? Math.clamp(reusable - unwrittenBytes, 0, least.reserveBytes() / 2) : 0;
    boolean isShortNow = least.spareBytes() < -held && (isShort || !isLent);
    if (isShortNow && !isShort) {
      LOG.atWarn()
          .addKeyValue("free-bytes", least.freeBytes())
          .addKeyValue("reserve-bytes", least.reserveBytes())
          .log("the disk is nearly full");
    } else if (isShort && !isShortNow) {
      LOG.info("the disk has its reserve again");
    }
    tightest = least;
    isShort = isShortNow;
  }

  /** Names the source of the free bytes within the store's file. */
  public void countFreePages(LongSupplier bytes) {
    freePageBytes = bytes;
  }

  /**
   * How many bytes readers may take: free pages within the store's file, and replaced files, of
   * which they now keep {@code heldBytes}. That leaves a second reserve to the log and the
   * expendable files, and room for a copy of {@code copyBytes} if one fits at all. The result does
   * not depend on how much the readers have taken. Blocks.
   */
  public long readerBytesMax(long copyBytes, long heldBytes) {
    Volume now = storeVolume();
    long reserve = now.reserveBytes();
    long unused =
        Math.min(now.freeBytes(), Long.MAX_VALUE / 2) + freePageBytes.getAsLong() + heldBytes;
    long room = unused - 2 * reserve;
    boolean copyFits = copyBytes + reserve / 2 <= unused;
    // Even a member that is short must be able to save a backup under light writes.
    return Math.max(copyFits ? room - copyBytes : room / 2, Math.min(reserve, unused) / 4);
  }

  /** Names the files that are deleted before the reserve is touched. */
  public void yieldFirst(Expendable files) {
    expendable = Optional.of(files);
  }

  /** How large the expendable files may be: they leave a second reserve free. Blocks. */
  public long expendableBytesMax() {
    Volume now = storeVolume();
    long spare = Math.min(now.spareBytes(), Long.MAX_VALUE / 2);
    return Math.max(0, spare - now.reserveBytes() + expendableBytes());
  }

  private long expendableBytes() {
    return expendable.map(Expendable::bytes).orElse(0L);
  }

  /** Deletes expendable files if {@code bytes} more would leave less than 1.5 reserves free. */
  private Volume makeRoom(long bytes) {
    Volume now = storeVolume();
    long lacking = now.reserveBytes() / 2 + bytes - now.spareBytes();
    if (lacking <= 0 || expendableBytes() == 0) {
      return now;
    }
    shrinkExpendableTo(expendableBytes() - lacking);
    return storeVolume();
  }

  private void shrinkExpendableTo(long bytesMax) {
    long before = expendableBytes();
    expendable.ifPresent(files -> files.shrinkTo(bytesMax));
    long left = expendableBytes();
    if (left < before) {
      LOG.atWarn()
          .addKeyValue("deleted-bytes", before - left)
          .addKeyValue("remaining-bytes", left)
          .log("deleted undo history to free disk space");
    }
  }

  private boolean isBefore(long deadlineNanos) {
    return clock.nanoTime() - deadlineNanos < 0;
  }

  /** The volume with the least spare space at the last {@link #measure}. */
  public Volume tightest() {
    return tightest;
  }

  /** Whether the last {@link #measure} found a reserve in use, other than by a copy. */
  public boolean isShort() {
    return isShort;
  }

  /** Whether a write waits for room. */
  public boolean isWriteWaiting() {
    return waitingWrites.get() > 0;
  }

  /** Whether the member cannot go on without more space: for a write, or for a snapshot. */
  public boolean isFull() {
    return isWriteWaiting() || isBefore(refusedUntilNanos);
  }

  /** Whether the member is neither {@linkplain #isShort short} nor {@linkplain #isFull full}. */
  public boolean hasRoom() {
    return !isShort && !isFull();
  }

  /** Notes whether the member has just refused a snapshot for lack of space, or accepted one. */
  public void snapshotRefused(boolean refused) {
    refusedUntilNanos = clock.nanoTime() + (refused ? REFUSAL_MAX.toNanos() : 0);
  }

  /** The volume of the log. Blocks. */
  public Volume logVolume() {
    return volumes.apply(journal);
  }

  /** The volume of the store. Blocks. */
  public Volume storeVolume() {
    return volumes.apply(store);
  }

  /**
   * Admits a copy of the store. It must leave half of the reserve to the log and to checkpoints, or
   * half of the free space if that is less: a member that is short must be able to shrink its
   * store. Blocks.
   *
   * @param bytes the estimated size of the copy
   * @return the check before each step of the copy, which throws if the estimate was too low or
   *     something else has taken the space
   * @throws DiskFullException if the copy does not fit
   */
  public Runnable admitCopy(long bytes) {
    Volume found = storeVolume();
    long needed = bytes + Math.min(bytes, found.reserveBytes() / 2);
    // Nothing is deleted for a copy that would be refused anyway.
    Volume before = needed - expendableBytes() <= found.freeBytes() ? makeRoom(bytes) : found;
    long leftBytes = Math.min(before.reserveBytes(), before.freeBytes()) / 2;
    if (bytes > before.freeBytes() - leftBytes) {
      throw new DiskFullException(store, needed, before.freeBytes());
    }
    return () -> {
      Volume now = makeRoom(0);
      if (now.spareBytes() < now.reserveBytes()) {
        lentUntilNanos = clock.nanoTime() + LOAN_MAX.toNanos();
      }
      if (now.freeBytes() < leftBytes) {
        throw new DiskFullException(store);
      }
    };
  }

  /**
   * Runs {@code write}, and again for as long as it finds the disk full. Blocks. After {@link
   * #stopWaiting} it throws what the write has thrown.
   */
  public <T, E extends Exception> T whenRoom(Write<T, E> write) throws E {
    boolean waits = false;
    try {
      while (true) {
        try {
          T result = write.run();
          if (waits) {
            LOG.info("the disk has room again; continuing");
          }
          return result;
        } catch (Exception e) {
          if (stopped || !DiskFullException.isCauseOf(e)) {
            throw e;
          }
          if (!waits) {
            waits = true;
            waitingWrites.incrementAndGet();
            LOG.atError()
                .addKeyValue("error", e.getMessage())
                .log("no space left on device; waiting for room");
          }
          if (!awaitMoreSpace()) {
            throw e;
          }
        }
      }
    } finally {
      if (waits) {
        waitingWrites.decrementAndGet();
      }
    }
  }

  /** Returns whether to try again. */
  private boolean awaitMoreSpace() {
    long ofLog = logVolume().freeBytes();
    long ofStore = storeVolume().freeBytes();
    // A quota may not show in the free space. A separate disk of the log gains nothing.
    if (ofStore / 2 <= ofLog) {
      shrinkExpendableTo(0);
    }
    for (int polls = 0; polls < POLLS_MAX; polls++) {
      clock.park(POLL_INTERVAL);
      if (stopped || Thread.currentThread().isInterrupted()) {
        return false;
      }
      if (logVolume().freeBytes() > ofLog || storeVolume().freeBytes() > ofStore) {
        break;
      }
    }
    return true;
  }

  /** Lets the writes that wait fail, and all later ones that find the disk full. */
  public void stopWaiting() {
    stopped = true;
  }
}
