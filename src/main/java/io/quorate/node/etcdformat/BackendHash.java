package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.node.etcdformat.bbolt.BoltException;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.storage.lmdb.SortedImport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Computes HashKV from a snapshot in etcd's format, in place. */
public final class BackendHash {
  /** The most heap for the keys of a compacted store, in bytes. */
  private static final long KEYS_BYTES_MAX = 96L << 20;

  /** What a key takes in a map beside its bytes, rounded up. */
  private static final int ENTRY_BYTES = 112;

  private final Map<Bytes, Revision> live = new HashMap<>();
  private long liveBytes;

  private BackendHash() {}

  /**
   * The hash up to {@code revision}, 0 for the newest. Empty if the file has another format, or
   * needs an index because its keys do not fit into the heap. Blocks.
   *
   * @throws io.quorate.base.EtcdException if the revision is compacted, or in the future
   */
  public static Optional<KeyValueHash> of(Path path, long revision) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      if (!file.isOfEtcd()) {
        return Optional.empty();
      }
      file.digest(true, _ -> {});
      try (BoltFile store = BoltFile.open(path, file.storeBytes())) {
        return new BackendHash().read(store, revision);
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw BadSnapshotException.ofRows(String.valueOf(e.getMessage()));
      }
    }
  }

  private Optional<KeyValueHash> read(BoltFile store, long revision) throws IOException {
    long compacted = BackendImport.compactedIn(BackendImport.checkedMeta(store));
    long newest = BackendImport.revisionIn(store, compacted);
    RangeReader.check(revision, compacted, newest);
    long last = revision == 0 ? newest : revision;
    if (compacted > 0
        && !(findLive(store, last) && (!live.isEmpty() || findLive(store, compacted)))) {
      return Optional.empty();
    }
    KeyValueHash.Hasher hasher = KeyValueHash.Hasher.ofRows(compacted, last);
    SortedImport.Sink add =
        (kv, sub) -> {
          RevisionRow row = new RevisionRow(kv, sub, null);
          if (row.main() <= last) {
            hasher.add(row, row.main() <= compacted && row.revision().equals(live.get(row.key())));
          }
        };
    BackendImport.readRevisions(store, add, _ -> {});
    return Optional.of(hasher.hash());
  }

  /** Finds the version of each key at {@code revision}; false if there are too many keys. */
  private boolean findLive(BoltFile store, long revision) throws IOException {
    SortedImport.Sink note =
        (kv, sub) -> {
          if (kv.modRevision() > revision || liveBytes > KEYS_BYTES_MAX) {
            return;
          }
          if (kv.isTombstone()) {
            live.remove(kv.key());
          } else if (live.put(kv.key(), new Revision(kv.modRevision(), sub)) == null) {
            liveBytes += ENTRY_BYTES + kv.key().size();
          }
        };
    BackendImport.readRevisions(store, note, _ -> {});
    return liveBytes <= KEYS_BYTES_MAX;
  }
}
