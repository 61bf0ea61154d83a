package io.quorate.core.mvcc;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The times of the revisions of a view, to the second. They ascend within a run. A new run begins
 * when the clock is set back, and after revisions whose time is unknown.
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

  /** Leaders may disagree by this much. The time stands still for a step back within it. */
  private static final long JITTER_SECONDS_MAX = 2;

  /**
   * The time of a revision, and of those that follow it up to the next mark.
   *
   * @param revision the first revision with this time
   * @param unixSeconds the time at which the leader appended these revisions to its log, or {@link
   *     #UNKNOWN}
   */
  public record TimeMark(long revision, long unixSeconds) {
    /** Encodes marks whose revisions ascend, as differences. */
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
   * @param since the first revision of its run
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

  /** The times of {@code view}, valid as long as it is. */
  public RevisionTimes(StoreView view) {
    this.view = view;
  }

  /**
   * The times of the checkpoint that {@code memtable} is about to make of {@code disk}, with those
   * that it compacts.
   */
  public static RevisionTimes beforeCheckpoint(Memtable memtable, long revision, DiskView disk) {
    MemtableView layers =
        new MemtableView(
            0, revision, KvStore.NEVER_COMPACTED, memtable.layer(), MemtableView.Layer.EMPTY);
    return new RevisionTimes(new StoreView(layers, disk));
  }

  /** Gives the next revisions of {@code store} a time, or none for {@link #UNKNOWN}. */
  public static void stamp(KvStore store, long unixSeconds) {
    Row last = new RevisionTimes(store.view()).rowOf(NEWEST);
    long back = (last == null ? UNKNOWN : last.unixSeconds) - unixSeconds;
    if (back >= 0 && back <= JITTER_SECONDS_MAX) {
      return;
    }
    long next = store.revision() + 1;
    long since = unixSeconds == UNKNOWN ? NEWEST : next;
    if (last != null && last.unixSeconds != UNKNOWN) {
      since = back < 0 ? last.since : since;
      if (last.first < next) {
        store.putTable(SystemTable.TIME, Bytes.ofLong(next - 1), last.encode());
      }
    }
    store.activeMemtable().putTime(Bytes.ofLong(NEWEST), next, unixSeconds, since);
    removeCompacted(store);
  }

  /**
   * What replaces a row in a copy that ends at {@code revision}. etcd may add revisions to the
   * copy, and these must not get the newest time.
   */
  public static SortedMap<Bytes, Bytes> endedAt(long revision, Bytes key, Bytes value) {
    SortedMap<Bytes, Bytes> rows = new TreeMap<>(Map.of(key, value));
    Row row = Row.decode(value);
    if (key.longAt(0) == NEWEST && row.unixSeconds != UNKNOWN) {
      rows.put(key, new Row(revision + 1, UNKNOWN, NEWEST, null).encode());
      if (row.first <= revision) {
        rows.put(Bytes.ofLong(revision), value);
      }
    }
    return rows;
  }

  private static void removeCompacted(KvStore store) {
    List<Bytes> keys = new ArrayList<>();
    store
        .view()
        .forEachTableRow(
            SystemTable.TIME,
            Bytes.EMPTY,
            Bytes.EMPTY,
            (key, value) ->
                key.longAt(0) < store.compacted()
                    && keys.size() < REMOVED_ROWS_MAX
                    && keys.add(key));
    keys.forEach(key -> store.putTable(SystemTable.TIME, key, null));
  }

  /** The time of {@code revision} in seconds since 1970, or {@link #UNKNOWN}. */
  public long secondsOf(long revision) {
    Row row = knownRowOf(revision);
    return row == null ? UNKNOWN : row.unixSeconds;
  }

  /**
   * Those marks of the revisions from the compaction on that decide which of them is the last at
   * {@code unixSeconds}: the ends of each run, and where it passes that time.
   */
  public List<TimeMark> marksAround(long unixSeconds) {
    List<TimeMark> marks = new ArrayList<>();
    long first = Math.max(view.compacted(), KvStore.FIRST_REVISION + 1);
    if (first <= view.revision()) {
      marks.add(new TimeMark(first, secondsOf(first)));
      bisect(first, view.revision(), unixSeconds, marks);
    }
    return marks;
  }

  private void bisect(long low, long high, long unixSeconds, List<TimeMark> marks) {
    Row first = knownRowOf(low);
    Row last = knownRowOf(high);
    boolean areUnknown =
        first == null && last == null && firstOf(rowOf(low)) == firstOf(rowOf(high));
    boolean areAlike =
        first != null
            && last != null
            && first.since == last.since
            && (first.unixSeconds <= unixSeconds) == (last.unixSeconds <= unixSeconds);
    if (areUnknown || areAlike || high - low <= 1) {
      marks.add(new TimeMark(high, secondsOf(high)));
    } else {
      long middle = low + (high - low) / 2;
      bisect(low, middle, unixSeconds, marks);
      bisect(middle, high, unixSeconds, marks);
    }
  }

  /**
   * The marks of the revisions above {@code after}, up to {@code last}, in order. Of more than
   * {@code limit} it returns the latest. Revisions before the first mark have no time.
   */
  public List<TimeMark> marks(long after, long last, int limit) {
    List<TimeMark> marks = new ArrayList<>();
    long oldest = Math.max(after + 1, view.compacted());
    for (long at = last; at >= oldest && marks.size() < limit; ) {
      Row row = knownRowOf(at);
      long first = row == null ? unknownSince(at, oldest) : Math.max(row.first, after + 1);
      if (row != null || first > oldest) {
        marks.add(new TimeMark(first, secondsOf(at)));
      }
      at = first - 1;
    }
    Collections.reverse(marks);
    return marks;
  }

  /** The first revision from {@code oldest} on that finds the same row as {@code unknown}. */
  private long unknownSince(long unknown, long oldest) {
    long low = oldest;
    for (long high = unknown; low < high; ) {
      long middle = low + (high - low) / 2;
      if (firstOf(rowOf(middle)) == firstOf(rowOf(unknown))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private static long firstOf(@Nullable Row row) {
    return row == null ? UNKNOWN : row.first;
  }

  private @Nullable Row knownRowOf(long revision) {
    Row row = revision < view.compacted() || revision > view.revision() ? null : rowOf(revision);
    return row == null || row.first > revision || row.unixSeconds == UNKNOWN ? null : row;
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
