package io.quorate.node.snapshot;

import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Keeps a received snapshot from filling the disk. The present store stays until its replacement is
 * complete, so the disk needs room for both, and a snapshot that does not fit is refused before it
 * begins.
 *
 * <p>Its size is an estimate. A transfer that runs out of room is given up, and the next one is
 * accepted once more space is free. Since the snapshot may shrink, the member also tries again
 * after pauses that double. Thread-safe; may block.
 */
public final class SnapshotRoom {
  private static final Logger LOG = FieldLogger.of(SnapshotRoom.class);

  private static final Duration PAUSE_MIN = Duration.ofSeconds(10);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);

  /** How much more space than at the last attempt is worth another one, in bytes. */
  static final long GAIN_BYTES_MIN = 64L << 20;

  private final DiskSpace space;
  private final LongSupplier nanoTime;
  private Runnable stepCheck = () -> {};
  private long freeAtBegin;
  private long failedAtNanos;
  // 0 unless the last transfer has found no room.
  private long pauseNanos;

  /** The room on the disk of the store in {@code space}. */
  public SnapshotRoom(DiskSpace space, LongSupplier nanoTime) {
    this.space = space;
    this.nanoTime = nanoTime;
  }

  /** A transfer of about {@code bytes} is to begin; throws {@link DiskFullException} if not now. */
  synchronized void begin(long bytes) {
    long free = space.storeVolume().freeBytes();
    boolean pauses = pauseNanos > 0 && nanoTime.getAsLong() - failedAtNanos < pauseNanos;
    try {
      stepCheck =
          space.admitCopy(
              pauses && free - freeAtBegin < GAIN_BYTES_MIN ? Math.max(bytes, free + 1) : bytes);
    } catch (DiskFullException e) {
      refused(e);
      throw e;
    }
    space.snapshotRefused(false);
    freeAtBegin = free;
  }

  /** A transfer is to write more; throws {@link DiskFullException} if there is no room. */
  synchronized void check() {
    stepCheck.run();
  }

  /** A transfer was given up because of {@code why}. */
  synchronized void failed(Exception why) {
    if (DiskFullException.isCauseOf(why)) {
      failedAtNanos = nanoTime.getAsLong();
      pauseNanos = Math.min(PAUSE_MAX.toNanos(), Math.max(PAUSE_MIN.toNanos(), 2 * pauseNanos));
      refused(why);
    }
  }

  /** A transfer is complete. */
  synchronized void completed() {
    pauseNanos = 0;
  }

  private void refused(Exception why) {
    if (!space.isFull()) {
      LOG.atError()
          .addKeyValue("error", why.getMessage())
          .log(
              "not enough disk space for a snapshot in addition to the current store;"
                  + " free or add disk space");
    }
    space.snapshotRefused(true);
  }
}
