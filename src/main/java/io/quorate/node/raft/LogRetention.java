package io.quorate.node.raft;

import io.quorate.core.raft.progress.Progress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongSupplier;

/**
 * Decides how much of the log before a checkpoint is kept, within a bound: entries that lagging
 * followers need, so that a short absence costs no snapshot, and entries after a snapshot that is
 * being sent. The decision is made at each checkpoint. For one thread.
 */
final class LogRetention {
  /** How many times the minimum is kept at most for lagging followers. */
  private static final int LAG_FACTOR = 16;

  /**
   * What is kept at most after a snapshot that is being sent. Without these entries the follower
   * would need another snapshot, and again another one while writes continue at that rate.
   */
  private static final long SNAPSHOT_BYTES_MAX = 4L << 30;

  /**
   * What is kept is also at most the spare disk space divided by this, so that a follower that lags
   * does not fill the disk of its leader.
   */
  private static final int DISK_DIVISOR = 4;

  private record Mark(long index, long bytes) {}

  private final Deque<Mark> marks = new ArrayDeque<>();
  private final Map<Long, Long> snapshots = new HashMap<>();
  private final long bytesMin;
  private final LongSupplier spareBytes;
  private long bytes;

  /**
   * @param bytesMin what a group of several members keeps even if nobody lags
   * @param spareBytes the free disk space beyond the reserve, which may be negative
   */
  LogRetention(long bytesMin, LongSupplier spareBytes) {
    this.bytesMin = bytesMin;
    this.spareBytes = spareBytes;
  }

  /**
   * Counts the log of earlier runs, before anything is appended.
   *
   * @param bytesAfter for some indexes, the size of the log after them
   * @param checkpoint the last index that the store contains
   */
  void recovered(NavigableMap<Long, Long> bytesAfter, long checkpoint) {
    bytesAfter.headMap(checkpoint, true).forEach((at, after) -> marks.add(new Mark(at, -after)));
  }

  /** Entries of {@code more} bytes were appended. */
  void appended(long more) {
    bytes += more;
  }

  /** A snapshot at {@code index} is being sent to {@code member}. */
  void snapshotBegun(long member, long index) {
    snapshots.put(member, index);
  }

  /**
   * The transfer has ended. If the snapshot arrived, the entries after it are kept until {@code
   * member} has them.
   */
  void snapshotEnded(long member, boolean arrived) {
    if (!arrived) {
      snapshots.remove(member);
    }
  }

  /**
   * A checkpoint contains everything up to {@code index}.
   *
   * @param alone whether there are no other members
   * @param followers the progress of the followers; empty unless this member leads
   * @return the last index that may be deleted from the log, 0 for none
   */
  long checkpointed(long index, boolean alone, Collection<Progress> followers) {
    marks.add(new Mark(index, bytes));
    if (alone) {
      marks.clear();
      return index;
    }
    long needed = index;
    boolean sending = false;
    for (Progress follower : followers) {
      Long snapshot = snapshots.get(follower.id());
      if (snapshot != null && follower.match() >= snapshot) {
        snapshots.remove(follower.id());
        snapshot = null;
      }
      sending |= snapshot != null;
      needed = Math.min(needed, snapshot != null ? snapshot : follower.match());
    }
    long bytesMax = sending ? SNAPSHOT_BYTES_MAX : LAG_FACTOR * bytesMin;
    long diskBytesMax = spareBytes.getAsLong() / DISK_DIVISOR;
    long forgotten = 0;
    for (Mark first = marks.peek(); first != null; first = marks.peek()) {
      long after = bytes - first.bytes();
      boolean kept = after <= bytesMin || (first.index() > needed && after <= bytesMax);
      if (kept && after <= diskBytesMax) {
        break;
      }
      forgotten = first.index();
      marks.remove();
    }
    return forgotten;
  }
}
