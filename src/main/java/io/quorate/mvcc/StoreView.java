package io.quorate.mvcc;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A consistent view of the store: the memtables over the rows on disk. It reads at any revision
 * from {@link #compacted()} on. The row of a key at revision R is the newest one not above R; the
 * view finds it from the key's newest row, along the links to superseded ones.
 *
 * <p>One thread at a time uses it. The caller closes the view of the disk that it has opened.
 */
public final class StoreView {
  private final MemtableView memtables;
  private final DiskView disk;

  /** Joins {@code memtables} with a view of the disk that was opened in the same epoch. */
  public StoreView(MemtableView memtables, DiskView disk) {
    this.memtables = memtables;
    this.disk = disk;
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
    return row != null ? row : disk.newest(key);
  }

  /** The live row of {@code key} at {@code revision}, or null. */
  @Nullable RevisionRow get(Bytes key, long revision) {
    RevisionRow row = newest(key);
    return row == null ? null : live(newestUpTo(row, revision));
  }

  /** The row of a revision, or null when it does not exist or was compacted. */
  @Nullable RevisionRow at(Revision revision) {
    RevisionRow row = memtables.at(revision);
    return row != null ? row : disk.at(revision);
  }

  /** The newest row of the same key below the revision of {@code row}, perhaps a tombstone. */
  @Nullable RevisionRow superseded(RevisionRow row) {
    return newestUpTo(row, row.main() - 1);
  }

  /** The newest row of the same key not above {@code revision}, perhaps a tombstone. */
  private @Nullable RevisionRow newestUpTo(RevisionRow newest, long revision) {
    RevisionRow row = newest;
    while (row != null && row.main() > revision) {
      Revision previous = row.previous();
      row = previous == null ? null : at(previous);
    }
    return row;
  }

  private static @Nullable RevisionRow live(@Nullable RevisionRow row) {
    return row == null || row.isTombstone() ? null : row;
  }

  /** Opens a scan of the live keys of {@code range} at {@code revision}. */
  Scan scan(KeyRange range, long revision, boolean withValues) {
    return new Scan(range, revision, withValues);
  }

  RowsByRevision.Snapshot activeByRevision() {
    return memtables.activeByRevision();
  }

  RowsByRevision.Snapshot immutableByRevision() {
    return memtables.immutableByRevision();
  }

  long firstMainInMemory() {
    return memtables.firstMain();
  }

  DiskView disk() {
    return disk;
  }

  /** A scan in key order over the live rows as of one revision. Must be closed. */
  final class Scan implements AutoCloseable {
    private final @Nullable Bytes to;
    private final long revision;
    private final boolean withValues;
    private final RowMap.Cursor active;
    private final RowMap.Cursor immutable;
    private final DiskView.KeyCursor keys;
    private boolean onDisk;
    private @Nullable RevisionRow row;

    private Scan(KeyRange range, long revision, boolean withValues) {
      this.to = range.to();
      this.revision = revision;
      this.withValues = withValues;
      this.active = memtables.activeFrom(range.from());
      this.immutable = memtables.immutableFrom(range.from());
      this.keys = disk.keys(range.from(), range.to());
      this.onDisk = keys.next();
    }

    /** The current row; valid after {@link #next()} has returned true. */
    RevisionRow row() {
      return java.util.Objects.requireNonNull(row, "no row under the scan");
    }

    /** Moves to the next live row; false at the end of the range. */
    boolean next() {
      while (true) {
        RevisionRow memory = memory();
        if (memory == null && !onDisk) {
          return false;
        }
        RevisionRow found =
            memory != null && isFirst(memory) ? takeMemory(memory) : takeDisk(withValues);
        if (found != null) {
          row = found;
          return true;
        }
      }
    }

    /** Counts the live rows from here to the end of the range, without copying any from disk. */
    long countRest() {
      long count = 0;
      while (true) {
        RevisionRow memory = memory();
        if (memory == null && !onDisk) {
          return count;
        }
        if (memory != null && isFirst(memory)) {
          count += takeMemory(memory) == null ? 0 : 1;
        } else if (keys.main() <= revision) {
          count += keys.isTombstone() ? 0 : 1;
          onDisk = keys.next();
        } else {
          count += takeDisk(false) == null ? 0 : 1;
        }
      }
    }

    /** The first row of both memtables; that of the active one where both have the key. */
    private @Nullable RevisionRow memory() {
      RevisionRow first = within(active.row());
      RevisionRow second = within(immutable.row());
      if (first == null || second == null) {
        return first != null ? first : second;
      }
      return first.key().compareTo(second.key()) <= 0 ? first : second;
    }

    private @Nullable RevisionRow within(@Nullable RevisionRow candidate) {
      return candidate != null && (to == null || candidate.key().compareTo(to) < 0)
          ? candidate
          : null;
    }

    private boolean isFirst(RevisionRow memory) {
      return !onDisk || keys.compareKey(memory.key()) >= 0;
    }

    private @Nullable RevisionRow takeMemory(RevisionRow memory) {
      Bytes key = memory.key();
      if (onDisk && keys.compareKey(key) == 0) {
        onDisk = keys.next();
      }
      skip(active, key);
      skip(immutable, key);
      return live(newestUpTo(memory, revision));
    }

    private static void skip(RowMap.Cursor cursor, Bytes key) {
      RevisionRow row = cursor.row();
      if (row != null && row.key().equals(key)) {
        cursor.advance();
      }
    }

    private @Nullable RevisionRow takeDisk(boolean values) {
      RevisionRow taken;
      if (keys.main() <= revision) {
        taken = keys.isTombstone() ? null : keys.row(values);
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
