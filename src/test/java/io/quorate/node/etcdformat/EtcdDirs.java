package io.quorate.node.etcdformat;

import com.google.protobuf.ByteString;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes data directories of etcd in states that are hard to catch a real member in. */
public final class EtcdDirs {
  public static final long CLUSTER = 0xc1;

  private final SortedMap<String, SortedMap<Bytes, Bytes>> buckets = new TreeMap<>();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<String, Bytes> snapshots = new TreeMap<>();
  private int checksum;

  /** The log of member {@code self}, and a store at entry 1 with these voters. */
  public EtcdDirs(long self, long... voters) {
    buckets.put("key", new TreeMap<>());
    row("meta", Bytes.utf8("consistent_index"), Bytes.ofLong(1));
    for (long voter : voters) {
      row("members", Bytes.utf8(Long.toHexString(voter)), Bytes.utf8("{}"));
    }
    record(
        WalReader.METADATA,
        new ByteWriter(8).put(0x08).putVarLong(self).put(0x10).putVarLong(CLUSTER));
    entry(1, Bytes.EMPTY);
  }

  /** A message whose field {@code number} is {@code content}. */
  public static Bytes field(int number, byte[] content) {
    return new ByteWriter(64).putVarLong(number << 3 | 2).putBytes(Bytes.wrap(content)).toBytes();
  }

  public EtcdDirs row(String bucket, Bytes key, Bytes value) {
    buckets.computeIfAbsent(bucket, name -> new TreeMap<>()).put(key, value);
    return this;
  }

  public EtcdDirs without(String bucket) {
    buckets.remove(bucket);
    return this;
  }

  public EtcdDirs entry(long index, Bytes request) {
    return entry(1, index, true, request);
  }

  public EtcdDirs entry(long term, long index, boolean isNormal, Bytes request) {
    ByteWriter entry =
        new ByteWriter(64)
            .put(0x08)
            .put(!isNormal)
            .put(0x10)
            .putVarLong(term)
            .put(0x18)
            .putVarLong(index);
    return record(WalReader.ENTRY, entry.put(0x22).putBytes(request));
  }

  public EtcdDirs commit(long index) {
    return record(WalReader.STATE, new ByteWriter(8).put(0x18).putVarLong(index));
  }

  public EtcdDirs snapshot(long index) {
    return record(WalReader.SNAPSHOT, new ByteWriter(8).put(0x08).putVarLong(index));
  }

  /** A membership change of Raft's {@code type}: 0 adds, 1 removes, 2 updates, 3 adds a learner. */
  public EtcdDirs change(long term, long index, int type, long id, String member) {
    ByteWriter change = new ByteWriter(64).put(0x10).put(type).put(0x18).putVarLong(id);
    return entry(term, index, false, change.put(0x22).putText(member).toBytes());
  }

  /**
   * A {@code .snap} file at entry 1. The log names only that of term 1.
   *
   * @param members the Raft attributes of the members, from ID 1 on
   */
  public EtcdDirs v2Store(long term, List<String> members, String... keys) {
    ObjectNode store = JsonNodeFactory.instance.objectNode();
    ObjectNode root = store.putObject("Root").putObject("Children");
    ObjectNode dirs = root.putObject("0").withObject("/Children/members/Children");
    ByteWriter voters = new ByteWriter(16);
    for (int id = 1; id <= members.size(); id++) {
      dirs.putObject("" + id)
          .withObject("/Children/raftAttributes")
          .put("Value", members.get(id - 1));
      voters.put(0x08).put(id);
    }
    List.of(keys).forEach(root.putObject("1").putObject("Children")::putObject);
    Bytes snapshot =
        field(1, Bytes.utf8(store.toString()).unsafeArray())
            .concat(field(2, field(1, voters.toBytes().unsafeArray()).unsafeArray()));
    ByteWriter file = new ByteWriter(64).put(0x08);
    file.putVarLong(
        Integer.toUnsignedLong(SeededCrc.update(0, ByteString.copyFrom(snapshot.unsafeArray()))));
    snapshots.put(
        "%016x-%016x.snap".formatted(term, 1), file.put(0x12).putBytes(snapshot).toBytes());
    return record(WalReader.SNAPSHOT, new ByteWriter(8).put(0x08).put(1).put(0x10).put(1));
  }

  public EtcdDirs term(long term) {
    return record(WalReader.STATE, new ByteWriter(8).put(0x08).putVarLong(term));
  }

  private EtcdDirs record(int type, ByteWriter data) {
    checksum = SeededCrc.update(checksum, ByteString.copyFrom(data.toBytes().unsafeArray()));
    ByteWriter message = new ByteWriter(64).put(0x08).put(type).put(0x10);
    message.putVarLong(Integer.toUnsignedLong(checksum)).put(0x1a).putBytes(data.toBytes());
    log.writeBytes(Bytes.ofLong(Long.reverseBytes(message.size())).unsafeArray());
    log.writeBytes(message.toBytes().unsafeArray());
    return this;
  }

  /** Writes a new data directory in {@code parent}. */
  public Path write(Path parent) throws IOException {
    Path root = Files.createTempDirectory(parent, "etcd");
    Path wal = Files.createDirectories(root.resolve("member/wal"));
    Files.write(wal.resolve("0000000000000000-0000000000000000.wal"), log.toByteArray());
    Path db = Files.createDirectories(root.resolve("member/snap")).resolve("db");
    EtcdFiles.write(db, buckets);
    for (Map.Entry<String, Bytes> file : snapshots.entrySet()) {
      Files.write(db.resolveSibling(file.getKey()), file.getValue().unsafeArray());
    }
    return root;
  }
}
