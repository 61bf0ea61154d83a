package io.quorate.storage.journal;

import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Preallocates the next segment in the background. Syncs of the log wait while zeros are written,
 * so the file grows in steps, in proportion to the active segment, and is complete when that is
 * half full. After a start, only the rest of the active segment counts. Only the writer of the log
 * calls the methods.
 */
final class NextSegment {
  private static final Logger LOG = FieldLogger.of(NextSegment.class);

  /** More would make a young log write several zeros for each byte that it uses. */
  private static final double CAPACITY_GROWTH = 1.5;

  /** A preallocated segment takes at most the free space divided by this. */
  private static final int FREE_SPACE_DIVISOR = 16;

  /** A file that is to become a segment of up to {@code capacity} bytes. */
  record Preallocated(Path path, JournalDisk.DiskFile file, long capacity) {}

  /** While {@code segment} is active, {@code dueBytes} of {@code wantedBytes} are to be filled. */
  private record FillTarget(long segment, long dueBytes, long wantedBytes) {}

  private final JournalSettings settings;
  private final JournalDisk disk;
  private final Executor background;
  private final LongSupplier freeBytes;
  private final AtomicReference<@Nullable FillTarget> pending = new AtomicReference<>();
  private final AtomicReference<@Nullable Preallocated> complete = new AtomicReference<>();
  private FillTarget requested = new FillTarget(0, 0, 0);
  private long resumedSegment;
  private long resumedBytes;

  // The state of the background thread.
  private @Nullable Preallocated partial;
  private long finishedDuring;
  private long completedFiles;

  /**
   * @param background runs one task at a time
   * @param freeBytes the free space of the log's volume
   */
  NextSegment(
      JournalSettings settings, JournalDisk disk, Executor background, LongSupplier freeBytes) {
    this.settings = settings;
    this.disk = disk;
    this.background = background;
    this.freeBytes = freeBytes;
  }

  /** The process has found {@code active} partly written. */
  void resume(Segment active) {
    resumedSegment = active.number();
    resumedBytes = active.end();
  }

  /** Requests the steps that are due now that {@code active} has grown. */
  void follow(Segment active) {
    long wanted = Math.min(settings.segmentBytes(), (long) (active.capacity() * CAPACITY_GROWTH));
    long start = active.number() == resumedSegment ? resumedBytes : 0;
    double written = (double) (active.end() - start) / Math.max(1, active.capacity() - start);
    long share = (long) (2 * written * wanted);
    long due = share >= wanted ? wanted : share - share % Segment.FILL_BYTES;
    if (due > (requested.segment() == active.number() ? requested.dueBytes() : 0)) {
      requested = new FillTarget(active.number(), due, wanted);
      if (pending.getAndSet(requested) == null) {
        background.execute(this::advance);
      }
    }
  }

  /** Hands over the file, if it is complete. */
  @Nullable Preallocated take() {
    return complete.getAndSet(null);
  }

  /** Closes the file, after the background thread has ended. The next start deletes it. */
  void close() throws IOException {
    Preallocated unused = partial != null ? partial : take();
    if (unused != null) {
      unused.file().close();
    }
  }

  /** How large a segment may become that has {@code takenBytes} already. Any thread; blocks. */
  long capacityFor(long wantedBytes, long takenBytes) {
    long share = (freeBytes.getAsLong() + takenBytes) / FREE_SPACE_DIVISOR;
    return Math.min(wantedBytes, Math.max(share, settings.firstSegmentBytes()));
  }

  private void advance() {
    FillTarget goal = pending.getAndSet(null);
    // One attempt for each segment: on a nearly full disk, more would use up the remaining space.
    if (goal == null || goal.segment() == finishedDuring || complete.get() != null) {
      return;
    }
    try {
      fill(goal);
    } catch (IOException e) {
      finishedDuring = goal.segment();
      LOG.atWarn().addKeyValue("error", e.toString()).log("cannot preallocate a segment");
    }
  }

  private void fill(FillTarget goal) throws IOException {
    Preallocated next = partial != null ? partial : create();
    partial = null;
    // Hours may lie between two steps, so each looks at the free space.
    long capacity = capacityFor(goal.wantedBytes(), next.capacity());
    long end = Math.max(next.capacity(), Math.min(goal.dueBytes(), capacity));
    Segment.fillOrDelete(disk, next.path(), next.file(), next.capacity(), end);
    Preallocated filled = new Preallocated(next.path(), next.file(), end);
    if (end >= capacity) {
      finishedDuring = goal.segment();
      completedFiles++;
      complete.set(filled);
    } else {
      partial = filled;
    }
  }

  /** Alternates between two names, since the writer may not have renamed the last file yet. */
  private Preallocated create() throws IOException {
    String name = "next-" + completedFiles % 2 + SegmentedLog.TEMPORARY_SUFFIX;
    Path path = settings.directory().resolve(name);
    return new Preallocated(path, disk.create(path), 0);
  }
}
