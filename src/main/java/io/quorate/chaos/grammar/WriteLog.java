package io.quorate.chaos.grammar;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.proto.etcd.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The history of the model: the list of writes that compactions have left. Every read replays it
 * from the beginning.
 */
final class WriteLog {
  /** One write; a deletion has the version 0. */
  record Write(Bytes key, int sub, KeyValue kv) {
    long main() {
      return kv.getModRevision();
    }

    boolean isDeletion() {
      return kv.getVersion() == 0;
    }
  }

  private final List<Write> writes = new ArrayList<>();

  WriteLog copy() {
    WriteLog copy = new WriteLog();
    copy.writes.addAll(writes);
    return copy;
  }

  /** The revision of the newest write, which no compaction removes; 1 without a write. */
  long revision() {
    return writes.isEmpty() ? 1 : writes.get(writes.size() - 1).main();
  }

  void add(KeyValue kv) {
    int sub = kv.getModRevision() == revision() ? writes.get(writes.size() - 1).sub + 1 : 0;
    writes.add(new Write(KeyInterval.bytes(kv.getKey()), sub, kv));
  }

  /** The pairs of {@code keys} at {@code revision}, in the order of their keys. */
  List<KeyValue> at(KeyInterval keys, long revision) {
    return newest(keys, revision).values().stream()
        .filter(write -> !write.isDeletion())
        .map(Write::kv)
        .toList();
  }

  /** The writes to {@code keys} from {@code revision} on. */
  List<Write> from(KeyInterval keys, long revision) {
    return writes.stream().filter(w -> w.main() >= revision && keys.contains(w.key)).toList();
  }

  /** The writes of {@code revision} whose key the same transaction wrote again. */
  List<Write> superseded(long revision) {
    Map<Bytes, Write> newest = newest(KeyInterval.ALL, revision);
    return writes.stream()
        .filter(write -> write.main() == revision && !write.equals(newest.get(write.key)))
        .toList();
  }

  /** Removes the writes below {@code revision} that no read from it on needs. */
  void compact(long revision) {
    Map<Bytes, Write> newest = newest(KeyInterval.ALL, revision);
    writes.removeIf(w -> w.main() < revision && (w.isDeletion() || !w.equals(newest.get(w.key))));
  }

  /**
   * etcd's hash of the writes up to {@code revision}. Of those up to {@code compacted} it takes the
   * ones that are still current at {@code revision}, or all if none is.
   *
   * @param ofCompaction whether a compaction takes the hash: a deletion at {@code revision} then
   *     counts as current
   */
  int hash(long revision, long compacted, boolean ofCompaction) {
    Map<Bytes, Write> current = newest(KeyInterval.ALL, revision);
    current.values().removeIf(w -> w.isDeletion() && !(ofCompaction && w.main() == revision));
    List<Write> removed = superseded(compacted);
    CRC32C crc = new CRC32C();
    crc.update(Bytes.utf8("key").unsafeArray());
    for (Write write : writes) {
      boolean counts =
          write.main() > compacted
              || (!write.isDeletion()
                  && !removed.contains(write)
                  && (current.isEmpty() || write.equals(current.get(write.key))));
      if (write.main() <= revision && counts) {
        ByteWriter row = new ByteWriter(18).putLong(write.main()).put('_').putLong(write.sub);
        crc.update((write.isDeletion() ? row.put('t') : row).toBytes().unsafeArray());
        KeyValue.Builder kv = write.kv.toBuilder();
        crc.update((write.isDeletion() ? kv.clearModRevision() : kv).build().toByteArray());
      }
    }
    return (int) crc.getValue();
  }

  private Map<Bytes, Write> newest(KeyInterval keys, long revision) {
    Map<Bytes, Write> newest = new TreeMap<>();
    for (Write write : writes) {
      if (write.main() <= revision && keys.contains(write.key)) {
        newest.put(write.key, write);
      }
    }
    return newest;
  }
}
