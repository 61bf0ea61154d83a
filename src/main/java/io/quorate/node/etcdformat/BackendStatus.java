package io.quorate.node.etcdformat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.node.commands.ProtoBytes;
import io.quorate.node.etcdformat.bbolt.BoltCursor;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.storage.lmdb.SnapshotFile.SnapshotStatus;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/** Computes what {@code etcdutl snapshot status} prints, in place and in bounded memory. */
final class BackendStatus {
  /** About the most heap that the keys of one pass take, in bytes. */
  private static final long KEYS_BYTES_MAX = 32L << 20;

  private final BoltFile file;
  private final long compacted;
  private final boolean isCompacting;
  private final String version;
  private long revision;
  private long compactedPuts;
  private long compactedKeyBytes;
  private long addedKeys;

  BackendStatus(BoltFile file) throws IOException {
    Map<String, Bytes> meta = BackendImport.checkedMeta(file);
    long finished = BackendImport.compactRevision(meta.get("finishedCompactRev"));
    long scheduled = BackendImport.compactRevision(meta.get("scheduledCompactRev"));
    this.file = file;
    this.compacted = Math.max(finished, scheduled);
    this.isCompacting = scheduled > finished;
    this.version = meta.getOrDefault("storageVersion", Bytes.EMPTY).utf8();
  }

  /** Reads all buckets; {@code progress} gets the number of bytes read so far. */
  SnapshotStatus read(LongConsumer progress) throws IOException {
    CRC32C crc = new CRC32C();
    long bytes = 0;
    for (BoltCursor buckets = file.buckets(); buckets.next(); ) {
      String name = buckets.key().utf8();
      crc.update(buckets.key().unsafeArray());
      for (BoltCursor rows = file.bucket(name); rows.next(); progress.accept(bytes)) {
        Bytes value = rows.value();
        crc.update(rows.key().unsafeArray());
        crc.update(value.unsafeArray());
        bytes += value.size();
        if (name.equals("key")) {
          count(RevisionKey.decode(rows.key()), KeyValue.parseFrom(value.unsafeArray()));
        }
      }
    }
    long keys = addedKeys + (isCompacting ? keysAtCompaction() : compactedPuts);
    return new SnapshotStatus(
        crc.getValue(), Math.max(revision, compacted), keys, file.pagesBytes(), version);
  }

  /** A finished compaction leaves one put of each key, and the history after it is complete. */
  private void count(RevisionKey row, KeyValue kv) {
    revision = row.main();
    if (revision > compacted) {
      addedKeys += row.tombstone() ? -1 : kv.getVersion() == 1 ? 1 : 0;
    } else if (!row.tombstone()) {
      compactedPuts++;
      compactedKeyBytes += MvccKeyValue.tombstone(ProtoBytes.bytes(kv.getKey()), 0).heapBytes();
    }
  }

  /** Counts distinct keys, a share of them in each pass. */
  private long keysAtCompaction() throws IOException {
    long passes = 1 + compactedKeyBytes / KEYS_BYTES_MAX;
    long count = 0;
    for (int pass = 0; pass < passes; pass++) {
      Set<Bytes> keys = new HashSet<>();
      BoltCursor rows = file.bucket("key");
      while (rows.next() && RevisionKey.decode(rows.key()).main() <= compacted) {
        Bytes key = ProtoBytes.bytes(KeyValue.parseFrom(rows.value().unsafeArray()).getKey());
        if (RevisionKey.decode(rows.key()).tombstone()) {
          keys.remove(key);
        } else if (Math.floorMod(key.hashCode() >>> 8, passes) == pass) {
          keys.add(key);
        }
      }
      count += keys.size();
    }
    return count;
  }
}
