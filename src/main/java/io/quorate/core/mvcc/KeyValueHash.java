package io.quorate.core.mvcc;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.nio.charset.StandardCharsets;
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

  /** The hash that a compaction at {@code revision} takes before it removes anything. */
  public static KeyValueHash of(DiskView disk, long compactRevision, long revision) {
    MemtableView none =
        new MemtableView(
            0,
            Long.MAX_VALUE,
            KvStore.NEVER_COMPACTED,
            MemtableView.Layer.EMPTY,
            MemtableView.Layer.EMPTY);
    return new Hasher(new StoreView(none, disk), compactRevision, revision, true).run();
  }

  /** The hash of {@code view} at {@code revision}. */
  public static KeyValueHash of(StoreView view, long compactRevision, long revision) {
    return new Hasher(view, compactRevision, revision, false).run();
  }

  private static final class Hasher {
    private final CRC32C crc = new CRC32C();
    private final ByteWriter out = new ByteWriter(1024);
    private final StoreView view;
    private final long compactRevision;
    private final long revision;
    private final boolean anyKept;

    Hasher(StoreView view, long compactRevision, long revision, boolean compacting) {
      this.view = view;
      this.compactRevision = compactRevision;
      this.revision = revision;
      try (StoreView.Scan scan = view.scan(new KeyRange(Bytes.EMPTY, null), revision, false)) {
        this.anyKept = scan.next() || (compacting && deletesAtRevision());
      }
    }

    private boolean deletesAtRevision() {
      try (DiskView.RevisionCursor rows = view.disk().revisions(revision)) {
        while (rows.next() && rows.main() == revision) {
          if (rows.row().isTombstone()) {
            return true;
          }
        }
        return false;
      }
    }

    KeyValueHash run() {
      crc.update("key".getBytes(StandardCharsets.US_ASCII));
      view.forEachRow(
          Revision.firstOf(0),
          true,
          row -> {
            if (row.main() > revision) {
              return false;
            }
            add(row);
            return true;
          });
      return new KeyValueHash((int) crc.getValue(), compactRevision, revision);
    }

    private void add(RevisionRow row) {
      if (row.main() <= compactRevision && !isHashed(row)) {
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
      row.kv().writeTo(out);
      out.addTo(crc);
    }

    private boolean isHashed(RevisionRow row) {
      if (anyKept) {
        return isNewest(row, revision) && !row.isTombstone();
      }
      // Obsolete rows may still be on disk, and must not be hashed even so.
      return isNewest(row, compactRevision)
          && (!row.isTombstone() || row.main() == compactRevision);
    }

    private boolean isNewest(RevisionRow row, long at) {
      @Nullable RevisionRow newest = view.getWithoutValue(row.key(), at);
      return newest != null && newest.revision().equals(row.revision());
    }
  }
}
