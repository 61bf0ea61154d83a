package io.quorate.node.raft;

import io.quorate.core.raft.progress.Progress;
import io.quorate.core.raft.progress.ProgressState;
import io.quorate.platform.log.FieldLogger;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Decides how much of the log before the last checkpoint is kept. Every member keeps a minimum. A
 * leader also keeps what a follower lacks, up to the size of the store, beyond which a snapshot is
 * cheaper. That also covers the writes during a snapshot that is sent faster than clients write, so
 * one snapshot suffices. For one thread.
 */
final class LogRetention {
  private static final Logger LOG = FieldLogger.of(LogRetention.class);

  /** A smaller store counts as this many times the minimum, since a snapshot has fixed costs. */
  private static final int SMALL_STORE_FACTOR = 16;

  /** What is kept is at most the spare disk space divided by this. */
  private static final int DISK_DIVISOR = 4;

  /** A checkpoint, the bytes that were appended before it, and the size of its store. */
  private record Mark(long index, long logBytes, long storeBytes) {}

  // The marks within the minimum, and the older ones, whose entries only followers need.
  private final Deque<Mark> recent = new ArrayDeque<>();
  private final Deque<Mark> held = new ArrayDeque<>();
  private final long bytesMin;
  private final LongSupplier storeBytes;
  private final LongSupplier spareBytes;
  private long logBytes;
  private long obsolete;
  private long discarded;

  /**
   * @param bytesMin what a group of several members keeps even if nobody lags
   * @param storeBytes the size in use
   * @param spareBytes the free disk space beyond the reserve, which may be negative
   */
  LogRetention(long bytesMin, LongSupplier storeBytes, LongSupplier spareBytes) {
    this.bytesMin = bytesMin;
    this.storeBytes = storeBytes;
    this.spareBytes = spareBytes;
  }

  /**
   * Counts the log of earlier runs, before anything is appended.
   *
   * @param bytesAfter for some indexes, the size of the log after them
   * @param checkpoint the last index that the store contains
   */
  void recovered(NavigableMap<Long, Long> bytesAfter, long checkpoint) {
    bytesAfter
        .headMap(checkpoint, true)
        .forEach((at, after) -> recent.add(new Mark(at, -after, 0)));
  }

  /** Entries of {@code more} bytes were appended. */
  void appended(long more) {
    logBytes += more;
  }

  /**
   * A checkpoint contains everything up to {@code index}.
   *
   * @param isAlone whether there are no other members
   */
  void checkpointed(long index, boolean isAlone) {
    recent.add(new Mark(index, logBytes, storeBytes.getAsLong()));
    long bytesMax = isAlone ? -1 : Math.min(bytesMin, diskBytesMax());
    while (!recent.isEmpty() && bytesAfter(recent.element()) > bytesMax) {
      obsolete = recent.element().index();
      held.add(recent.remove());
    }
  }

  /**
   * Discards the obsolete entries that no follower needs, or that exceed a bound.
   *
   * @param first the first index of the log
   * @param members their progress; empty unless this member leads
   * @return whether {@link #discarded} has advanced
   */
  boolean release(long first, Collection<Progress> members) {
    if (held.isEmpty()) {
      return false;
    }
    long before = discarded;
    List<Progress> served = members.stream().filter(it -> nextFromLog(it) >= first).toList();
    long needed = served.stream().mapToLong(LogRetention::lastHeldBy).min().orElse(obsolete);
    long bytesMax = 0;
    while (!held.isEmpty()) {
      Mark oldest = held.element();
      long limit = bytesMax(oldest);
      if (oldest.index() > needed && bytesAfter(oldest) <= limit) {
        break;
      }
      bytesMax = limit;
      discarded = held.remove().index();
    }
    for (Progress member : served) {
      if (discarded > before && nextFromLog(member) <= discarded) {
        LOG.atWarn()
            .addKeyValue("member-id", Long.toHexString(member.id()))
            .addKeyValue("limit-bytes", Math.max(0, bytesMax))
            .addKeyValue(
                "limited-by", bytesMax == diskBytesMax() ? "free disk space" : "store size")
            .log("discarded log entries that a member lacks; it needs a new snapshot");
      }
    }
    return discarded > before;
  }

  /** Gives up the entries that {@code request} names, unless it awaits a member that lacks them. */
  void discard(RaftCommand.Discard request, long first, Collection<Progress> members) {
    long index = request.index();
    List<Progress> awaited =
        members.stream()
            .filter(it -> nextFromLog(it) >= first && lastHeldBy(it) < index)
            .filter(request.isAwaited())
            .toList();
    if (awaited.isEmpty()) {
      recent.removeIf(mark -> mark.index() <= index);
      held.removeIf(mark -> mark.index() <= index);
      obsolete = Math.max(obsolete, index);
      discarded = Math.max(discarded, index);
    }
  }

  /** The last index that a restart of this member does not need; 0 for none. */
  long obsolete() {
    return obsolete;
  }

  /** The last index that is no longer kept for followers either; 0 for none. */
  long discarded() {
    return discarded;
  }

  /** A compaction during a snapshot shrinks the store, but not that snapshot. */
  private long bytesMax(Mark oldest) {
    long store = Math.max(oldest.storeBytes(), storeBytes.getAsLong());
    return Math.min(Math.max(store, SMALL_STORE_FACTOR * bytesMin), diskBytesMax());
  }

  private long diskBytesMax() {
    return spareBytes.getAsLong() / DISK_DIVISOR;
  }

  private long bytesAfter(Mark mark) {
    return logBytes - mark.logBytes();
  }

  private static long nextFromLog(Progress member) {
    return member.state() instanceof ProgressState.Snapshot sent
        ? sent.pendingIndex() + 1
        : member.next();
  }

  private static long lastHeldBy(Progress member) {
    return member.state() instanceof ProgressState.Snapshot sent
        ? sent.pendingIndex()
        : member.match();
  }
}
