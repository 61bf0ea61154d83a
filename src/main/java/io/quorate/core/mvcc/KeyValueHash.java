package io.quorate.core.mvcc;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The hash of all revisions up to one, equal to etcd's for the same history: a CRC-32C over the
 * name of etcd's bucket and then, for each row that is hashed, in order, its revision in 17 bytes
 * (18 for a tombstone) and its encoded {@code mvccpb.KeyValue}.
 *
 * <p>A row is hashed when its revision is above the compact revision C, or when a compaction at the
 * requested revision would keep it: it is the newest of its key there, and no tombstone. If such a
 * compaction would keep nothing, all rows are hashed. A tombstone at C itself never is. A
 * compaction keeps the tombstones of its own revision; so if there is one, it keeps something.
 *
 * @param hash the checksum, unsigned
 * @param compactRevision the compact revision that the hash assumes, -1 for none
 * @param revision the requested revision
 */
public record KeyValueHash(int hash, long compactRevision, long revision) {

  /** The hash of {@code view} at {@code revision}. */
  public static KeyValueHash of(StoreView view, long compactRevision, long revision) {
    Hasher hasher = new Hasher(compactRevision, revision, hasKeys(view, revision));
    return Objects.requireNonNull(hasher.advance(view, () -> true));
  }

  private static boolean hasKeys(StoreView view, long revision) {
    try (StoreView.Scan scan = view.scan(new KeyRange(Bytes.EMPTY, null), revision, false)) {
      return scan.next();
    }
  }

  /** Computes a hash in steps. Between them, the store may gain rows but must not lose any. */
  public static final class Hasher {
    private static final MemtableView NO_MEMTABLES =
        new MemtableView(
            0,
            Long.MAX_VALUE,
            KvStore.NEVER_COMPACTED,
            MemtableView.Layer.EMPTY,
            MemtableView.Layer.EMPTY);

    private final CRC32C crc = new CRC32C();
    private final ByteWriter out = new ByteWriter(1024);
    private final long compactRevision;
    private final long revision;
    private final boolean anyKept;
    private Revision next = Revision.firstOf(0);
    private boolean isPaused;

    private Hasher(long compactRevision, long revision, boolean anyKept) {
      this.compactRevision = compactRevision;
      this.revision = revision;
      this.anyKept = anyKept;
      crc.update("key".getBytes(StandardCharsets.US_ASCII));
    }

    /** Begins the hash that a compaction at {@code revision} takes before it removes anything. */
    public static Hasher ofCompaction(DiskView disk, long compactRevision, long revision) {
      boolean anyKept =
          hasKeys(new StoreView(NO_MEMTABLES, disk), revision) || deletesAt(disk, revision);
      return new Hasher(compactRevision, revision, anyKept);
    }

    private static boolean deletesAt(DiskView disk, long revision) {
      try (DiskView.RevisionCursor rows = disk.revisions(revision)) {
        while (rows.next() && rows.main() == revision) {
          if (rows.row().isTombstone()) {
            return true;
          }
        }
        return false;
      }
    }

    /** Hashes one row, and more while {@code proceeds}; returns the hash once it is complete. */
    public @Nullable KeyValueHash step(DiskView disk, BooleanSupplier proceeds) {
      return advance(new StoreView(NO_MEMTABLES, disk), proceeds);
    }

    private @Nullable KeyValueHash advance(StoreView view, BooleanSupplier proceeds) {
      isPaused = false;
      view.forEachRow(
          next,
          true,
          row -> {
            if (row.main() > revision) {
              return false;
            }
            add(row, row.main() <= compactRevision && isHashed(view, row));
            next = row.revision().next();
            isPaused = !proceeds.getAsBoolean();
            return !isPaused;
          });
      return isPaused ? null : hash();
    }

    /** Begins a hash of rows that the caller passes to {@link #add}. */
    public static Hasher ofRows(long compactRevision, long revision) {
      return new Hasher(compactRevision, revision, false);
    }

    /** The hash of the rows so far. */
    public KeyValueHash hash() {
      return new KeyValueHash((int) crc.getValue(), compactRevision, revision);
    }

    /** Takes the next row; {@code isKept} counts if that is not above the compact revision. */
    public void add(RevisionRow row, boolean isKept) {
      if (row.main() <= compactRevision && !isKept) {
        return;
      }
      if (row.main() == compactRevision && row.isTombstone()) {
        return;
      }
      out.clear();
      out.putLong(row.main()).put('_').putLong(row.sub());
      if (row.isTombstone()) {
        out.put('t');
      }
      row.kv().addTo(crc, out);
    }

    private boolean isHashed(StoreView view, RevisionRow row) {
      if (anyKept) {
        return isNewest(view, row, revision) && !row.isTombstone();
      }
      // Obsolete rows may still be on disk, and must not be hashed even so.
      return isNewest(view, row, compactRevision)
          && (!row.isTombstone() || row.main() == compactRevision);
    }

    private static boolean isNewest(StoreView view, RevisionRow row, long at) {
      @Nullable RevisionRow newest = view.getWithoutValue(row.key(), at);
      return newest != null && newest.revision().equals(row.revision());
    }
  }
}
