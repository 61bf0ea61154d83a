package io.quorate.node.etcdformat;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.etcdformat.bbolt.BoltWriter;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.MetaRows;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Writes the store of etcd ("backend") with all that {@link BackendImport} reads. It has no
 * members, since a restore brings its own. It has no storage version either, so that each etcd from
 * 3.5 on accepts it and sets the version itself.
 */
public final class BackendExport {
  /** Buckets that etcd expects, and whose content does not belong to a new cluster. */
  private static final List<String> EMPTY_BUCKETS =
      List.of("cluster", "members", "members_removed");

  private final DiskView disk;
  private final BoltWriter out;
  private final LongConsumer progress;

  /**
   * @param disk the whole state of a member
   * @param progress gets the number of bytes of keys and values written so far
   */
  public BackendExport(DiskView disk, BoltWriter out, LongConsumer progress) {
    this.disk = disk;
    this.out = out;
    this.progress = progress;
  }

  /** Writes everything, and ends the file. */
  public void run() throws IOException {
    MetaRows.DiskState state = MetaRows.stateOf(disk);
    if (state == null) {
      throw new BadSnapshotException("the file is not a Quorate snapshot: it has no state");
    }
    if (state.unfinished()) {
      throw new BadSnapshotException(
          "the store ends in the middle of a large write: export the member's data directory");
    }
    StateMachine machine = new StateMachine(state.meta(), disk, 0, 0, WriteLimits.DEFAULT);
    writeRevisions();
    writeMeta(state.meta(), state.compactionFinished());
    writeBucket("lease", machine.leases(), lease -> Bytes.ofLong(lease.id()), BackendCodec::encode);
    writeBucket("alarm", machine.alarms(), BackendCodec::encode, alarm -> Bytes.EMPTY);
    writeUsers(machine.auth());
    for (String bucket : EMPTY_BUCKETS) {
      out.begin(bucket);
    }
    out.finish();
  }

  private void writeRevisions() throws IOException {
    long bytes = 0;
    out.begin("key");
    try (DiskView.RevisionCursor revisions = disk.revisions(0)) {
      while (revisions.next()) {
        RevisionRow row = revisions.row();
        ByteWriter value = new ByteWriter(64 + row.key().size() + row.kv().value().size());
        row.kv().writeTo(value);
        out.put(
            new RevisionKey(row.main(), row.sub(), row.isTombstone()).encode(), value.toBytes());
        bytes += value.size();
        progress.accept(bytes);
      }
    }
  }

  /** Writes up to where rows are removed, and up to where etcd must continue with that. */
  private void writeMeta(StoreMeta meta, long finished) throws IOException {
    out.begin("meta");
    if (finished != KvStore.NEVER_COMPACTED) {
      out.put(Bytes.utf8("finishedCompactRev"), new RevisionKey(finished, 0, false).encode());
    }
    if (meta.compacted() != KvStore.NEVER_COMPACTED) {
      out.put(
          Bytes.utf8("scheduledCompactRev"), new RevisionKey(meta.compacted(), 0, false).encode());
    }
  }

  private void writeUsers(AuthState auth) throws IOException {
    out.begin("auth");
    out.put(Bytes.utf8("authEnabled"), Bytes.wrap(new byte[] {(byte) (auth.isEnabled() ? 1 : 0)}));
    out.put(Bytes.utf8("authRevision"), Bytes.ofLong(auth.revision()));
    writeBucket("authUsers", auth.users(), user -> Bytes.utf8(user.name()), BackendCodec::encode);
    writeBucket("authRoles", auth.roles(), role -> Bytes.utf8(role.name()), BackendCodec::encode);
  }

  /** Sorts by the bytes of the keys, which is not the order of signed ids, varints or UTF-16. */
  private <T> void writeBucket(
      String name, Iterable<T> rows, Function<T, Bytes> key, Function<T, Bytes> value)
      throws IOException {
    SortedMap<Bytes, T> sorted = new TreeMap<>();
    rows.forEach(row -> sorted.put(key.apply(row), row));
    out.begin(name);
    for (Map.Entry<Bytes, T> row : sorted.entrySet()) {
      out.put(row.getKey(), value.apply(row.getValue()));
    }
  }
}
