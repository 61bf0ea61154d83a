package io.quorate.chaos.grammar;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.proto.etcd.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * The history of the model: the list of writes that compactions have left. An index by key lets it
 * hold large transactions.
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
  private final TreeMap<Bytes, List<Write>> byKey = new TreeMap<>();
  private final long firstRevision;

  WriteLog(long firstRevision) {
    this.firstRevision = firstRevision;
  }

  WriteLog copy() {
    WriteLog copy = new WriteLog(firstRevision);
    writes.forEach(copy::add);
    return copy;
  }

  /** The revision of the newest write, which no compaction removes; the first without a write. */
  long revision() {
    return writes.isEmpty() ? firstRevision : writes.get(writes.size() - 1).main();
  }

  void add(KeyValue kv) {
    int sub = kv.getModRevision() == revision() ? writes.get(writes.size() - 1).sub + 1 : 0;
    add(new Write(KeyInterval.bytes(kv.getKey()), sub, kv));
  }

  private void add(Write write) {
    writes.add(write);
    byKey.computeIfAbsent(write.key, first -> new ArrayList<>(1)).add(write);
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
    Predicate<Write> isRemoved =
        w -> w.main() < revision && (w.isDeletion() || !w.equals(newest.get(w.key)));
    writes.removeIf(isRemoved);
    byKey.values().forEach(versions -> versions.removeIf(isRemoved));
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
    for (Map.Entry<Bytes, List<Write>> key : byKey.tailMap(keys.from()).entrySet()) {
      if (!keys.contains(key.getKey())) {
        break;
      }
      List<Write> versions = key.getValue();
      int last = versions.size() - 1;
      while (last >= 0 && versions.get(last).main() > revision) {
        last--;
      }
      if (last >= 0) {
        newest.put(key.getKey(), versions.get(last));
      }
    }
    return newest;
  }
}
