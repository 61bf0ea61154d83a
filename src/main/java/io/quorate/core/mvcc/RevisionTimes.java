package io.quorate.core.mvcc;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The times of the revisions of a view, to the second. They never decrease. Either all revisions
 * that are not compacted have a time, or all from {@link #firstKnown} on.
 *
 * <p>{@link SystemTable#TIME} has a row for each second in which revisions were made, under the
 * last of them. So the first row at or above a revision has its time. The row of the newest second
 * is under {@link Long#MAX_VALUE}, and may precede its first revision.
 */
public final class RevisionTimes {
  /** Stands for a time, or a revision, that is not known. */
  public static final long UNKNOWN = 0;

  private static final long NEWEST = Long.MAX_VALUE;

  /** How many rows of compacted revisions each new row removes. */
  private static final int REMOVED_ROWS_MAX = 256;

  /** A time that is this far ahead of the next one came from a wrong clock. */
  private static final long AHEAD_SECONDS_MAX = 24 * 60 * 60;

  /**
   * The time of a revision, and of those that follow it up to the next mark.
   *
   * @param revision the first revision with this time
   * @param unixSeconds the time at which the leader appended these revisions to its log
   */
  public record TimeMark(long revision, long unixSeconds) {
    /** Encodes marks whose revisions and times ascend, as differences. */
    public static Bytes encode(List<TimeMark> marks) {
      ByteWriter out = new ByteWriter(16 + 3 * marks.size());
      TimeMark last = new TimeMark(0, 0);
      for (TimeMark mark : marks) {
        out.putVarLong(mark.revision - last.revision)
            .putVarLong(mark.unixSeconds - last.unixSeconds);
        last = mark;
      }
      return out.toBytes();
    }

    /**
     * Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else.
     */
    public static List<TimeMark> decode(Bytes bytes) {
      List<TimeMark> marks = new ArrayList<>();
      TimeMark last = new TimeMark(0, 0);
      for (ByteReader in = new ByteReader(bytes); !in.isAtEnd(); marks.add(last)) {
        last = new TimeMark(last.revision + in.getVarLong(), last.unixSeconds + in.getVarLong());
      }
      return marks;
    }
  }

  /**
   * A row.
   *
   * @param first the first revision of this second
   * @param since the first revision from which all up to this row have a time
   * @param older the row before it in the same memtable, if any
   */
  record Row(long first, long unixSeconds, long since, @Nullable Row older) {
    Bytes encode() {
      return new ByteWriter(24)
          .putVarLong(first)
          .putVarLong(unixSeconds)
          .putVarLong(since)
          .toBytes();
    }

    static Row decode(Bytes value) {
      ByteReader in = new ByteReader(value);
      return new Row(in.getVarLong(), in.getVarLong(), in.getVarLong(), null);
    }
  }

  private final StoreView view;
  private final @Nullable Row newest;

  /** The times of {@code view}, valid as long as it is. */
  public RevisionTimes(StoreView view) {
    this.view = view;
    this.newest = rowOf(NEWEST);
  }

  /** Whether a revision on {@code disk} was ever given a time. */
  public static boolean existOn(DiskView disk) {
    return disk.get(SystemTable.TIME, Bytes.ofLong(NEWEST)).isPresent();
  }

  /**
   * Gives the next revisions of {@code store} a time, unless the last one is later. {@link
   * #UNKNOWN} gives them none, and discards the earlier times.
   */
  public static void stamp(KvStore store, long unixSeconds) {
    Row last = new RevisionTimes(store.view()).newest;
    long next = store.revision() + 1;
    long since = next;
    if (unixSeconds == UNKNOWN) {
      if (last == null) {
        return;
      }
      since = NEWEST;
    } else if (last != null && last.since != NEWEST && !isAbandoned(last, unixSeconds, store)) {
      if (unixSeconds <= last.unixSeconds) {
        return;
      }
      since = last.since;
      if (last.first < next) {
        store.putTable(SystemTable.TIME, Bytes.ofLong(next - 1), last.encode());
      }
    }
    store.activeMemtable().putTime(Bytes.ofLong(NEWEST), next, unixSeconds, since);
    removeCompacted(store);
  }

  /**
   * Whether a wrong clock has stopped the time, and no revision with a right one is left. Otherwise
   * a clock that was years ahead for a moment would stop it for years.
   */
  private static boolean isAbandoned(Row last, long unixSeconds, KvStore store) {
    return last.unixSeconds - unixSeconds > AHEAD_SECONDS_MAX && last.first <= store.compacted();
  }

  private static void removeCompacted(KvStore store) {
    List<Bytes> keys = new ArrayList<>();
    store.forEachTableRow(
        SystemTable.TIME,
        Bytes.EMPTY,
        Bytes.EMPTY,
        (key, value) ->
            key.longAt(0) < store.compacted() && keys.size() < REMOVED_ROWS_MAX && keys.add(key));
    keys.forEach(key -> store.putTable(SystemTable.TIME, key, null));
  }

  /** The first revision that has a time and is not compacted; {@link #UNKNOWN} if there is none. */
  public long firstKnown() {
    return newest == null || newest.since > view.revision()
        ? UNKNOWN
        : Math.max(newest.since, view.compacted());
  }

  /** The time of {@code revision} in seconds since 1970, or {@link #UNKNOWN}. */
  public long secondsOf(long revision) {
    Row row = knownRowOf(revision);
    return row == null ? UNKNOWN : row.unixSeconds;
  }

  /** The last revision whose time is known and at most {@code unixSeconds}, or {@link #UNKNOWN}. */
  public long lastAt(long unixSeconds) {
    long found = UNKNOWN;
    long low = firstKnown();
    for (long high = view.revision(); low != UNKNOWN && low <= high; ) {
      long middle = low + (high - low) / 2;
      if (secondsOf(middle) <= unixSeconds) {
        found = middle;
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return found;
  }

  /**
   * The marks of the revisions above {@code after}, up to {@code last}, in order. Of more than
   * {@code limit} it returns the latest.
   */
  public List<TimeMark> marks(long after, long last, int limit) {
    List<TimeMark> marks = new ArrayList<>();
    for (long at = last; at > after && marks.size() < limit; ) {
      Row row = knownRowOf(at);
      if (row == null) {
        break;
      }
      marks.add(new TimeMark(Math.max(row.first, after + 1), row.unixSeconds));
      at = row.first - 1;
    }
    Collections.reverse(marks);
    return marks;
  }

  private @Nullable Row knownRowOf(long revision) {
    long first = firstKnown();
    return first == UNKNOWN || revision < first || revision > view.revision()
        ? null
        : rowOf(revision);
  }

  private @Nullable Row rowOf(long revision) {
    Row inMemory = view.memtables().timeOf(revision);
    if (inMemory != null) {
      return inMemory;
    }
    List<Row> found = new ArrayList<>(1);
    view.disk()
        .scanFrom(
            SystemTable.TIME, Bytes.ofLong(revision), (key, row) -> !found.add(Row.decode(row)));
    return found.isEmpty() ? null : found.get(0);
  }
}
