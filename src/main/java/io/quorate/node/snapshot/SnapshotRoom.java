package io.quorate.node.snapshot;

import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Keeps a received snapshot from filling the disk. The present store stays until its replacement is
 * complete, so the disk needs room for both. A transfer that finds none is given up, and the member
 * waits for the operator: it accepts the next one once more space is free. Since the snapshot may
 * shrink, it also tries again after pauses that double. Thread-safe; may block.
 */
public final class SnapshotRoom {
  private static final Logger LOG = FieldLogger.of(SnapshotRoom.class);

  private static final Duration PAUSE_MIN = Duration.ofSeconds(10);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);

  /** How much more space than at the last attempt is worth another one, in bytes. */
  static final long GAIN_BYTES_MIN = 64L << 20;

  private final LongSupplier usableBytes;
  private final long reserveBytes;
  private final LongSupplier nanoTime;
  private long usableAtBegin;
  private long failedAtNanos;
  // 0 unless the last transfer has found no room.
  private long pauseNanos;

  /**
   * @param usableBytes the free space on the disk of the store
   * @param reserveBytes what a snapshot must leave to the log and to checkpoints
   */
  public SnapshotRoom(LongSupplier usableBytes, long reserveBytes, LongSupplier nanoTime) {
    this.usableBytes = usableBytes;
    this.reserveBytes = reserveBytes;
    this.nanoTime = nanoTime;
  }

  /** A transfer is to begin; throws {@link IllegalStateException} while the member waits. */
  synchronized void begin() {
    long usable = usableBytes.getAsLong();
    if (pauseNanos > 0
        && nanoTime.getAsLong() - failedAtNanos < pauseNanos
        && usable - usableAtBegin < GAIN_BYTES_MIN) {
      throw noRoom();
    }
    usableAtBegin = usable;
  }

  /** A transfer is to write more; throws {@link IllegalStateException} if there is no room. */
  synchronized void check() {
    if (usableBytes.getAsLong() >= reserveBytes) {
      return;
    }
    failedAtNanos = nanoTime.getAsLong();
    pauseNanos = Math.min(PAUSE_MAX.toNanos(), Math.max(PAUSE_MIN.toNanos(), 2 * pauseNanos));
    LOG.atError()
        .addKeyValue("free-bytes", usableAtBegin)
        .log(
            "not enough disk space for a snapshot in addition to the current store;"
                + " free or add disk space");
    throw noRoom();
  }

  /** A transfer is complete. */
  synchronized void completed() {
    pauseNanos = 0;
  }

  private static IllegalStateException noRoom() {
    return new IllegalStateException("the member does not have enough disk space for a snapshot");
  }
}
