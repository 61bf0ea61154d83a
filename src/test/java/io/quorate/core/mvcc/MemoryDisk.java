package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A disk in memory: rows in sorted maps. Its compaction scans all rows. */
public final class MemoryDisk implements TestDisk {
  private final TreeMap<Bytes, RevisionRow> keys = new TreeMap<>();
  private final TreeMap<Revision, RevisionRow> revisions = new TreeMap<>();
  private final Map<SystemTable, TreeMap<Bytes, Bytes>> tables = new EnumMap<>(SystemTable.class);

  /** An empty disk. */
  public MemoryDisk() {
    for (SystemTable table : SystemTable.values()) {
      tables.put(table, new TreeMap<>());
    }
  }

  @Override
  public DiskView openView() {
    return new View();
  }

  @Override
  public void write(Memtable memtable, long revision, long compacted) {
    memtable.forEachKey(row -> keys.put(row.key(), row));
    memtable.forEachRevision(row -> revisions.put(row.revision(), row));
    memtable.forEachChange(
        row -> tables.get(row.table()).compute(row.key(), (_, _) -> row.value()));
  }

  @Override
  public boolean compact(long at, int rowsMax) {
    NavigableMap<Revision, RevisionRow> below =
        revisions.headMap(new Revision(at, Integer.MAX_VALUE), true);
    Map<Bytes, RevisionRow> newest = new TreeMap<>();
    below.values().forEach(row -> newest.put(row.key(), row));
    List<RevisionRow> outdated = new ArrayList<>();
    for (RevisionRow row : below.values()) {
      if (newest.get(row.key()) != row || (row.isTombstone() && row.main() < at)) {
        outdated.add(row);
      }
    }
    for (RevisionRow row : outdated.subList(0, Math.min(rowsMax, outdated.size()))) {
      revisions.remove(row.revision());
      keys.remove(row.key(), row);
    }
    return outdated.size() <= rowsMax;
  }

  @Override
  public long bytes() {
    return revisions.values().stream().mapToLong(RevisionRow::countedBytes).sum();
  }

  @Override
  public void reopen() {
    // Everything here is on disk.
  }

  @Override
  public void close() {
    // Nothing to release.
  }

  private final class View implements DiskView {
    @Override
    public @Nullable RevisionRow newest(Bytes key, boolean withValue) {
      RevisionRow row = keys.get(key);
      return row == null || withValue ? row : row.withoutValue();
    }

    @Override
    public @Nullable RevisionRow at(Revision revision) {
      return revisions.get(revision);
    }

    @Override
    public KeyCursor keys(Bytes from, @Nullable Bytes to) {
      return new Keys(keysIn(from, to).values().iterator());
    }

    @Override
    public KeyCursor keysDescending(Bytes from, @Nullable Bytes to) {
      return new Keys(keysIn(from, to).descendingMap().values().iterator());
    }

    private NavigableMap<Bytes, RevisionRow> keysIn(Bytes from, @Nullable Bytes to) {
      boolean empty = to != null && to.compareTo(from) <= 0;
      NavigableMap<Bytes, RevisionRow> tail = keys.tailMap(from, true);
      return to == null ? tail : tail.headMap(empty ? from : to, false);
    }

    @Override
    public RevisionCursor revisions(Revision from) {
      return new Revisions(revisions.tailMap(from, true).values().iterator());
    }

    @Override
    public void scanFrom(SystemTable table, Bytes from, BiPredicate<Bytes, Bytes> visitor) {
      for (var row : tables.get(table).tailMap(from).entrySet()) {
        if (!visitor.test(row.getKey(), row.getValue())) {
          return;
        }
      }
    }

    @Override
    public void close() {
      // Nothing to release.
    }
  }

  private static class Walk implements AutoCloseable {
    private final Iterator<RevisionRow> rows;
    RevisionRow row;

    Walk(Iterator<RevisionRow> rows) {
      this.rows = rows;
    }

    public boolean next() {
      boolean more = rows.hasNext();
      row = more ? rows.next() : null;
      return more;
    }

    public RevisionRow row(boolean withValue) {
      return withValue ? row : row.withoutValue();
    }

    public long main() {
      return row.main();
    }

    @Override
    public void close() {
      // Nothing to release.
    }
  }

  private static final class Keys extends Walk implements DiskView.KeyCursor {
    Keys(Iterator<RevisionRow> rows) {
      super(rows);
    }

    @Override
    public int compareKey(Bytes other) {
      return row.key().compareTo(other);
    }

    @Override
    public boolean isTombstone() {
      return row.isTombstone();
    }
  }

  private static final class Revisions extends Walk implements DiskView.RevisionCursor {
    Revisions(Iterator<RevisionRow> rows) {
      super(rows);
    }
  }
}
