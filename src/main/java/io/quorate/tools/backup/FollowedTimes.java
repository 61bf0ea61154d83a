package io.quorate.tools.backup;

import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The times of the revisions that a backup follows. A watch has none, and a compaction removes
 * them, so they are asked for second by second. Thread-safe.
 */
final class FollowedTimes {
  /** More than a day of seconds. Earlier revisions get no time. */
  private static final int MARKS_MAX = 100_000;

  /** The most seconds that one update asks for, such as after a jump of the clock. */
  private static final long SECONDS_MAX = 600;

  /** How far the time of a new revision may be from the time that a member reports. */
  private static final long SKEW_SECONDS_MAX = 3;

  /** The clock of a cluster. All methods block. */
  interface Source {
    /** The newest revision; linearizable. */
    long revision() throws BackupException;

    /** The present time, in seconds since 1970. */
    long now() throws BackupException;

    /** The last revision up to the end of {@code second}; 0 if it is unknown. */
    long revisionAt(long second) throws BackupException;
  }

  private final Source cluster;

  /** The first revision of each second, with that second. */
  private final NavigableMap<Long, Long> marks = new TreeMap<>();

  private long known;
  private long nextSecond;

  /** Begins after revision {@code after}, which the cluster had just reached at {@code second}. */
  FollowedTimes(Source cluster, long after, long second) {
    this.cluster = cluster;
    this.known = after;
    this.nextSecond = second - SKEW_SECONDS_MAX;
  }

  /** Asks for the times of the new revisions. Blocks. */
  synchronized void update() throws BackupException {
    // A later revision might still get a second that was asked for already.
    long limit = cluster.revision();
    long now = cluster.now();
    long second = Math.max(Math.min(nextSecond, now), now - SECONDS_MAX);
    // After a second whose revisions are compacted, those of the next may be from either.
    boolean isBlind = second > nextSecond;
    for (; known < limit && second <= now + SKEW_SECONDS_MAX; second++) {
      long last = cluster.revisionAt(second);
      mark(Math.min(last, limit), isBlind ? RevisionTimes.UNKNOWN : second);
      isBlind = last == RevisionTimes.UNKNOWN && second >= nextSecond + SKEW_SECONDS_MAX;
    }
    mark(limit, RevisionTimes.UNKNOWN);
    nextSecond = now - SKEW_SECONDS_MAX;
  }

  private void mark(long last, long second) {
    if (last > known) {
      if (marks.isEmpty() || marks.lastEntry().getValue() != second) {
        marks.put(known + 1, second);
      }
      known = last;
      if (marks.size() > MARKS_MAX) {
        marks.pollFirstEntry();
      }
    }
  }

  /** The marks of the revisions after {@code after}, up to {@code to}. Blocks. */
  synchronized List<TimeMark> marks(long after, long to) throws BackupException {
    if (known < to) {
      update();
    }
    List<TimeMark> found = new ArrayList<>();
    if (after < to) {
      Map.Entry<Long, Long> first = marks.floorEntry(after + 1);
      if (first != null) {
        found.add(new TimeMark(after + 1, first.getValue()));
      }
      marks.subMap(after + 1, false, to, true).forEach((at, s) -> found.add(new TimeMark(at, s)));
    }
    return found;
  }
}
