package io.quorate.node.etcdformat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares all revisions in a store of etcd with those in a store that should continue it. Unlike
 * hashes, this works although the stores end at different revisions, and have got to different
 * points of a compaction. One thread; blocks.
 */
final class BackendComparison {
  /** How many keys can wait at once for the row that makes theirs obsolete. */
  private static final int WAITING_KEYS_MAX = 1 << 20;

  private final DiskView.RevisionCursor laterRows;
  private final StoreView later;
  private final long compacted;

  /**
   * The hashes of the keys whose latest put is missing in the later store; 0 in a free slot. A key
   * may displace another one, which is then taken for compacted.
   */
  private final int[] waiting = new int[WAITING_KEYS_MAX];

  private @Nullable RevisionRow next;

  private BackendComparison(StoreMeta meta, DiskView disk, DiskView.RevisionCursor laterRows) {
    this.laterRows = laterRows;
    this.compacted = meta.compacted();
    this.later = new StoreView(new KvStore(meta.revision(), compacted, 0).memtables(), disk);
    advance();
  }

  /**
   * Checks that {@code disk} has the history of {@code etcd}, apart from what it has compacted.
   *
   * @param revision the revision of {@code etcd}
   * @param progress gets the number of bytes read so far
   */
  static void check(
      BoltFile etcd, long revision, StoreMeta meta, DiskView disk, LongConsumer progress)
      throws IOException {
    try (DiskView.RevisionCursor rows = disk.revisions(0)) {
      BackendComparison comparison = new BackendComparison(meta, disk, rows);
      BackendImport.readRevisions(etcd, comparison::compare, progress);
      comparison.finish(revision);
    }
  }

  private void advance() {
    next = laterRows.next() ? laterRows.row() : null;
  }

  private void compare(MvccKeyValue pair, int sub) throws IOException {
    Revision at = new Revision(pair.modRevision(), sub);
    skipObsoleteBefore(at);
    RevisionRow row = next != null && next.revision().equals(at) ? next : null;
    if (row == null ? pair.modRevision() > compacted : !row.kv().equals(pair)) {
      throw differsAt(pair.modRevision());
    }
    if (pair.modRevision() <= compacted) {
      setWaiting(pair.key(), row == null && !pair.isTombstone());
    }
    if (row != null) {
      advance();
    }
  }

  private void setWaiting(Bytes key, boolean waits) {
    int slot = Math.floorMod(key.hashCode(), waiting.length);
    int hash = key.hashCode() | 1;
    if (waits || waiting[slot] == hash) {
      waiting[slot] = waits ? hash : 0;
    }
  }

  /** Passes the rows that only the later store has. */
  private void skipObsoleteBefore(Revision end) throws IOException {
    for (; next != null && next.revision().isBefore(end); advance()) {
      if (next.main() > compacted || next.equals(later.get(next.key(), compacted))) {
        throw differsAt(next.main());
      }
    }
  }

  private void finish(long revision) throws IOException {
    skipObsoleteBefore(Revision.firstOf(revision + 1));
    // A store that ends before the compaction lacks the rows that made its own obsolete.
    if (revision >= compacted && Arrays.stream(waiting).anyMatch(hash -> hash != 0)) {
      throw differsAt(compacted);
    }
  }

  private static IOException differsAt(long revision) {
    return new IOException(
        ("the member with the latest log has another history than this one at revision %d: start"
                + " etcd again on all members, compare them with \"etcdctl endpoint hashkv"
                + " --cluster\", and replace those with wrong data")
            .formatted(revision));
  }
}
