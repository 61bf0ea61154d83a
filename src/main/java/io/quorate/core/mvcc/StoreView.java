package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A consistent view of the store: the memtables over the rows on disk. It reads at any revision
 * from {@link #compacted()} on. The row of a key at revision R is the newest one not above R; the
 * view finds it from the key's newest row, along the links to superseded ones. A long walk also
 * searches the rows by revision for a {@link Shortcuts shortcut}.
 *
 * <p>One thread at a time uses it. The caller closes the view of the disk that it has opened.
 */
public final class StoreView {
  /** How many rows a view passes between two calls of its monitor. */
  private static final int MONITOR_ROWS = 256;

  private final MemtableView memtables;
  private final DiskView disk;
  private final Runnable monitor;
  private final IntConsumer beforeValue;
  private int passedRows;
  private @Nullable CompactedDeletions deletions;
  private @Nullable Shortcuts shortcuts;

  /** Joins {@code memtables} with a view of the disk that was opened in the same epoch. */
  public StoreView(MemtableView memtables, DiskView disk) {
    this(memtables, disk, () -> {});
  }

  /**
   * The same with a {@code monitor}, which runs at intervals during long reads, and may throw to
   * end them.
   */
  public StoreView(MemtableView memtables, DiskView disk, Runnable monitor) {
    this(memtables, disk, monitor, _ -> {});
  }

  /**
   * The same with a listener for the values that a read may go on to copy or to decompress. It gets
   * those of the disk only if that has it too, see {@link DiskView#beforeEachValue}.
   */
  public StoreView(
      MemtableView memtables, DiskView disk, Runnable monitor, IntConsumer beforeValue) {
    this.beforeValue = beforeValue;
    this.memtables = memtables;
    this.disk = disk;
    this.monitor = monitor;
  }

  private void passRow() {
    if (++passedRows % MONITOR_ROWS == 0) {
      monitor.run();
    }
  }

  private RevisionRow announced(RevisionRow row) {
    beforeValue.accept(row.kv().value().size());
    return row;
  }

  /** How many rows the reads of this view have passed. It may overflow. */
  int passedRows() {
    return passedRows;
  }

  /** The newest revision. */
  public long revision() {
    return memtables.revision();
  }

  /** The compact revision, or -1. */
  public long compacted() {
    return memtables.compacted();
  }

  /** The newest row of {@code key}, perhaps a tombstone; null when there is none. */
  @Nullable RevisionRow newest(Bytes key) {
    RevisionRow row = memtables.newest(key);
    return row != null ? announced(row) : disk.newest(key);
  }

  /** The live row of {@code key} at {@code revision}, or null. */
  public @Nullable RevisionRow get(Bytes key, long revision) {
    RevisionRow row = newest(key);
    return row == null ? null : live(newestUpTo(row, revision));
  }

  /** {@link #get}, but the row may lack its value. */
  public @Nullable RevisionRow getWithoutValue(Bytes key, long revision) {
    RevisionRow inMemory = memtables.newest(key);
    RevisionRow row = inMemory != null ? inMemory : disk.newest(key, false);
    return row == null ? null : live(newestUpTo(row, revision));
  }

  /** The row of a revision, or null when it does not exist or was compacted. */
  public @Nullable RevisionRow at(Revision revision) {
    RevisionRow row = memtables.at(revision);
    return row != null ? announced(row) : disk.at(revision);
  }

  /** The newest row of the same key below the revision of {@code row}, perhaps a tombstone. */
  @Nullable RevisionRow superseded(RevisionRow row) {
    return newestUpTo(row, row.main() - 1);
  }

  /** The newest row of the same key not above {@code revision}, perhaps a tombstone. */
  @Nullable RevisionRow newestUpTo(RevisionRow newest, long revision) {
    RevisionRow row = newest;
    if (newest.main() > revision) {
      RevisionRow known = shortcuts == null ? null : shortcuts.versionAt(newest.key(), revision);
      row = known != null ? known : skipLaterRows(newest, revision);
    }
    while (row != null && row.main() > revision) {
      Revision previous = row.previous();
      if (previous == null && revision < compacted() && row.main() > revision + 2) {
        // The key may have been deleted and compacted since the revision, which is held.
        previous = deletionsAbove(revision).firstBefore(row);
      }
      row = previous == null ? null : at(previous);
    }
    return row;
  }

  private CompactedDeletions deletionsAbove(long revision) {
    if (deletions == null || deletions.heldRevision != revision) {
      deletions = new CompactedDeletions(this, revision);
    }
    return deletions;
  }

  /**
   * The oldest row of the same key above {@code revision}. The rows in between may be many and
   * large, so only their links are read. These are not verified: if they lead astray, the result is
   * {@code newest}, from which a walk over whole rows finds the damage.
   */
  private RevisionRow skipLaterRows(RevisionRow newest, long revision) {
    Revision reached = null;
    Revision next = newest.previous();
    long links = 0;
    while (next != null && next.main() > revision && (reached == null || next.isBefore(reached))) {
      passRow();
      reached = shortcutsTo(revision).furthest(newest.key(), next, ++links);
      RevisionRow inMemory = memtables.at(reached);
      next = inMemory != null ? inMemory.previous() : disk.previousOf(reached);
    }
    RevisionRow row = reached == null ? null : at(reached);
    return row != null && row.key().equals(newest.key()) ? row : newest;
  }

  private Shortcuts shortcutsTo(long revision) {
    if (shortcuts == null || shortcuts.target != revision) {
      shortcuts = new Shortcuts(revision);
    }
    return shortcuts;
  }

  private static @Nullable RevisionRow live(@Nullable RevisionRow row) {
    return row == null || row.isTombstone() ? null : row;
  }

  /** Opens a scan of the live keys of {@code range} at {@code revision}, in key order. */
  Scan scan(KeyRange range, long revision, boolean withValues) {
    return scan(range, revision, withValues, KvOp.RevisionBounds.NONE, false);
  }

  /** The same in either direction; a row outside {@code bounds} may lack its value. */
  Scan scan(
      KeyRange range,
      long revision,
      boolean withValues,
      KvOp.RevisionBounds bounds,
      boolean descending) {
    return new Scan(range, revision, withValues, bounds, descending);
  }

  /** The pair of {@code row}, which was read from this view without its value. */
  MvccKeyValue withValue(RevisionRow row) {
    return Objects.requireNonNull(at(row.revision()), "a key points to a missing revision").kv();
  }

  /** The size of the row of a revision, or null when it does not exist or was compacted. */
  @Nullable RowSize sizeOf(Revision revision) {
    RevisionRow row = memtables.at(revision);
    return row != null ? RowSize.of(row) : disk.sizeOf(revision);
  }

  /** The pair of {@code row}, which was read from this view, with the size instead of the value. */
  SizedPair sized(RevisionRow row) {
    RowSize size =
        Objects.requireNonNull(sizeOf(row.revision()), "a key points to a missing revision");
    return new SizedPair(row.kv().withoutValue(), size.valueBytes());
  }

  /**
   * Passes the rows from {@code from} on to {@code visitor}, in revision order, until it returns
   * false. They may lack their values if {@code withValues} is false.
   */
  public void forEachRow(Revision from, boolean withValues, Predicate<RevisionRow> visitor) {
    forEachRow(from, rows -> rows.next() ? rows.row(withValues) : null, visitor);
  }

  /** The same with a {@code nextRow} that moves the cursor of the disk, and reads its row. */
  void forEachRow(
      Revision from,
      Function<DiskView.RevisionCursor, @Nullable RevisionRow> nextRow,
      Predicate<RevisionRow> visitor) {
    Revision inMemory = memtables.first();
    if (inMemory == null || from.isBefore(inMemory)) {
      try (DiskView.RevisionCursor rows = disk.revisions(from)) {
        for (RevisionRow row = nextRow.apply(rows); row != null; row = nextRow.apply(rows)) {
          passRow();
          if (inMemory != null && !row.revision().isBefore(inMemory)) {
            break;
          }
          if (!visitor.test(announced(row))) {
            return;
          }
        }
      }
    }
    for (var rows : List.of(memtables.immutableByRevision(), memtables.activeByRevision())) {
      for (int i = rows.firstAtOrAbove(from); i < rows.size(); i++) {
        passRow();
        if (!visitor.test(announced(rows.get(i)))) {
          return;
        }
      }
    }
  }

  /**
   * Passes the rows of a system table whose keys begin with {@code prefix} and are not below {@code
   * from} to {@code visitor}, in key order, until it returns false. They include the changes of a
   * transaction that has not ended.
   */
  public void forEachTableRow(
      SystemTable table, Bytes prefix, Bytes from, BiPredicate<Bytes, Bytes> visitor) {
    memtables.scanFrom(
        disk,
        table,
        from,
        (key, value) -> key.startsWith(prefix) && (value == null || visitor.test(key, value)));
  }

  /** The value of the first row that {@link #forEachTableRow} would pass. */
  public Optional<Bytes> firstTableRow(SystemTable table, Bytes prefix, Bytes from) {
    List<Bytes> rows = new ArrayList<>(1);
    forEachTableRow(table, prefix, from, (_, value) -> !rows.add(value));
    return rows.stream().findFirst();
  }

  MemtableView memtables() {
    return memtables;
  }

  DiskView disk() {
    return disk;
  }

  /**
   * Shortens the walks to one old revision, the target. A walk may continue at any row of its key
   * above the target, and two searches of the rows by revision look for an early one:
   *
   * <ul>
   *   <li>A scan from the target on notes the first row of each key. It soon meets the keys that
   *       are written all the time, and all keys of a range share it.
   *   <li>A bisection finds the beginning of a later burst of writes to one key.
   * </ul>
   *
   * <p>Both read rows in proportion to the links that were followed, so a search in vain costs
   * about as much as the walk. Like the links, the results are only hints.
   */
  private final class Shortcuts {
    /** How many links pay for one step of the scan. */
    private static final int STEP_LINKS = 32;

    private static final int STEP_ROWS = STEP_LINKS / 4;

    /** More keys are likely to follow a second one. A scanned row costs half as much as a link. */
    private static final int RANGE_STEP_ROWS = 2 * STEP_LINKS;

    /** How many links pay for the first bisection of a walk. */
    private static final int BISECTION_LINKS = 256;

    /** How many links pay for one row at each point that a bisection probes. */
    private static final int LINKS_PER_PROBED_ROW = 64;

    /** The scan ends when its keys take this much of the heap. */
    private static final long HEAP_BYTES_MAX = 512 << 10;

    private static final int ENTRY_BYTES = 224;

    final long target;
    private final HashMap<Bytes, RevisionRow> first = new HashMap<>();
    private Revision scanFrom;
    private long heapBytes;
    private long allLinks;

    Shortcuts(long target) {
      this.target = target;
      this.scanFrom = Revision.firstOf(target + 1);
    }

    /**
     * The earliest known row of {@code key} above the target, for a walk that has followed {@code
     * links} links to {@code reached}.
     */
    Revision furthest(Bytes key, Revision reached, long links) {
      boolean scans = ++allLinks % STEP_LINKS == 0 && heapBytes < HEAP_BYTES_MAX;
      if (scans) {
        forEachHead(scanFrom, links == allLinks ? STEP_ROWS : RANGE_STEP_ROWS, this::note);
      }
      RevisionRow noted = scans || links == 1 ? first.get(key) : null;
      Revision found = noted == null ? null : noted.revision();
      if (found == null && links >= BISECTION_LINKS && Long.bitCount(links) == 1) {
        found = bisect(key, reached, links / LINKS_PER_PROBED_ROW);
      }
      return found != null && found.main() > target && found.isBefore(reached) ? found : reached;
    }

    /**
     * The row of {@code key} at {@code revision}, if the scan has met the update that superseded
     * it. The link may be damaged, but consecutive versions prove it.
     */
    @Nullable RevisionRow versionAt(Bytes key, long revision) {
      RevisionRow update = revision == target ? first.get(key) : null;
      if (update == null || update.kv().version() < 2) {
        return null;
      }
      Revision link = update.previous();
      RevisionRow row = link == null || link.main() > target ? null : at(link);
      return row != null
              && row.key().equals(key)
              && row.kv().createRevision() == update.kv().createRevision()
              && row.kv().version() == update.kv().version() - 1
          ? row
          : null;
    }

    private boolean note(RevisionRow row) {
      scanFrom = row.revision().next();
      if (first.putIfAbsent(row.key(), row) == null) {
        heapBytes += Heap.sizeOf(row.key()) + ENTRY_BYTES;
      }
      return heapBytes < HEAP_BYTES_MAX;
    }

    /** Assumes that the writes begin later if a probe of {@code rows} rows misses the key. */
    private Revision bisect(Bytes key, Revision reached, long rows) {
      Revision[] earliest = {reached};
      long low = target;
      long high = reached.main();
      while (high - low > rows) {
        long middle = low + (high - low) / 2;
        Revision before = earliest[0];
        forEachHead(
            Revision.firstOf(middle),
            rows,
            row -> {
              boolean isOfKey = row.key().equals(key);
              if (isOfKey && row.revision().isBefore(before)) {
                earliest[0] = row.revision();
              }
              return !isOfKey;
            });
        if (earliest[0].isBefore(before)) {
          high = middle;
        } else {
          low = middle;
        }
      }
      return earliest[0];
    }

    private void forEachHead(Revision from, long rowsMax, Predicate<RevisionRow> visitor) {
      long[] left = {rowsMax};
      forEachRow(
          from,
          rows -> {
            DiskView.RowHead head = rows.nextHead();
            return head == null ? null : head.row();
          },
          row -> visitor.test(row) && --left[0] > 0);
    }
  }

  /** A scan over the live rows as of one revision, in the order of their keys. Must be closed. */
  final class Scan implements AutoCloseable {
    // The bound that the scan approaches; the cursors begin at the other one.
    private final @Nullable Bytes end;
    private final long revision;
    private final boolean withValues;
    private final KvOp.RevisionBounds bounds;
    private final int direction;
    private final DiskView.KeyCursor keys;
    private RowMap.Cursor<RevisionRow> active;
    private RowMap.Cursor<RevisionRow> immutable;
    private boolean onDisk;
    private @Nullable RevisionRow row;

    private Scan(
        KeyRange range,
        long revision,
        boolean withValues,
        KvOp.RevisionBounds bounds,
        boolean descending) {
      this.bounds = bounds;
      this.end = descending ? range.from() : range.to();
      this.revision = revision;
      this.withValues = withValues;
      this.direction = descending ? -1 : 1;
      this.active = memtables.active(range, descending);
      this.immutable = memtables.immutable(range, descending);
      this.keys =
          descending
              ? disk.keysDescending(range.from(), range.to())
              : disk.keys(range.from(), range.to());
      this.onDisk = keys.next();
    }

    /** The current row; valid after {@link #next()} has returned true. */
    RevisionRow row() {
      return Objects.requireNonNull(row, "no row under the scan");
    }

    /** Moves to the next live row; false at the end of the range. */
    boolean next() {
      while (true) {
        passRow();
        RevisionRow memory = memory();
        if (memory == null && !onDisk) {
          return false;
        }
        RevisionRow found =
            memory != null && isFirst(memory) ? takeMemory(memory) : takeDisk(withValues);
        if (found != null) {
          row = withValues ? announced(found) : found;
          return true;
        }
      }
    }

    /**
     * Moves to the next live row and returns its pair; null at the end of the range. A value on
     * disk may be left there, as in {@link DiskView.KeyCursor#sized}.
     */
    @Nullable SizedPair nextSized() {
      while (true) {
        passRow();
        RevisionRow memory = memory();
        if (memory == null && !onDisk) {
          return null;
        }
        boolean inMemory = memory != null && isFirst(memory);
        if (!inMemory && keys.main() <= revision && !keys.isTombstone()) {
          SizedPair pair = keys.sized();
          onDisk = keys.next();
          return pair;
        }
        RevisionRow found = memory != null && inMemory ? takeMemory(memory) : takeDisk(true);
        if (found != null) {
          return SizedPair.of(found.kv());
        }
      }
    }

    /**
     * Passes one key, and returns its newest row; null at the end of the range. That row may be a
     * tombstone or lie above the revision, and may lack its value. For callers that bound their
     * work, which {@link #next} does not among deleted keys.
     */
    @Nullable RevisionRow nextNewest() {
      passRow();
      RevisionRow memory = memory();
      if (memory != null && isFirst(memory)) {
        pass(memory.key());
        return memory;
      }
      if (!onDisk) {
        return null;
      }
      RevisionRow newest = keys.row(false);
      onDisk = keys.next();
      return newest;
    }

    /**
     * Continues an ascending scan at {@code key}, which is above all keys that it has passed. Null
     * ends the scan.
     */
    void skipTo(@Nullable Bytes key) {
      if (key == null) {
        active = new RowMap.Cursor<>(null, Bytes.EMPTY);
        immutable = active;
        onDisk = false;
        return;
      }
      KeyRange rest = new KeyRange(key, end);
      active = memtables.active(rest, false);
      immutable = memtables.immutable(rest, false);
      onDisk = onDisk && keys.skipTo(key);
    }

    /** Counts the live rows from here to the end of the range, without copying any from disk. */
    long countRest() {
      long count = 0;
      while (true) {
        passRow();
        RevisionRow memory = memory();
        if (memory == null && !onDisk) {
          return count;
        }
        if (memory != null && isFirst(memory)) {
          pass(memory.key());
          count += wasLive(memory) ? 1 : 0;
        } else if (keys.main() <= revision) {
          count += keys.isTombstone() ? 0 : 1;
          onDisk = keys.next();
        } else {
          count += wasLive(keys.row(false)) ? 1 : 0;
          onDisk = keys.next();
        }
      }
    }

    /** A key that exists now has existed since its creation, however often it was written. */
    private boolean wasLive(RevisionRow newest) {
      return (!newest.isTombstone() && newest.kv().createRevision() <= revision)
          || live(newestUpTo(newest, revision)) != null;
    }

    /** The first row of both memtables; that of the active one where both have the key. */
    private @Nullable RevisionRow memory() {
      RevisionRow first = within(active.row());
      RevisionRow second = within(immutable.row());
      if (first == null || second == null) {
        return first != null ? first : second;
      }
      return direction * Integer.signum(first.key().compareTo(second.key())) <= 0 ? first : second;
    }

    private @Nullable RevisionRow within(@Nullable RevisionRow candidate) {
      if (candidate == null || end == null) {
        return candidate;
      }
      return (candidate.key().compareTo(end) < 0) == (direction > 0) ? candidate : null;
    }

    private boolean isFirst(RevisionRow memory) {
      return !onDisk || direction * keys.compareKey(memory.key()) >= 0;
    }

    private @Nullable RevisionRow takeMemory(RevisionRow memory) {
      pass(memory.key());
      return live(newestUpTo(memory, revision));
    }

    /** Moves all cursors past {@code key}, which is the first one. */
    private void pass(Bytes key) {
      if (onDisk && keys.compareKey(key) == 0) {
        onDisk = keys.next();
      }
      skip(active, key);
      skip(immutable, key);
    }

    private static void skip(RowMap.Cursor<RevisionRow> cursor, Bytes key) {
      RevisionRow row = cursor.row();
      if (row != null && row.key().equals(key)) {
        cursor.advance();
      }
    }

    private @Nullable RevisionRow takeDisk(boolean values) {
      RevisionRow taken;
      if (keys.main() <= revision) {
        taken = keys.isTombstone() ? null : keys.row(values && !bounds.any());
        if (taken != null && values && bounds.any() && bounds.admit(taken.kv())) {
          taken = keys.row(true);
        }
      } else {
        taken = live(newestUpTo(keys.row(false), revision));
      }
      onDisk = keys.next();
      return taken;
    }

    @Override
    public void close() {
      keys.close();
    }
  }
}
