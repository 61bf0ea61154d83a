package io.quorate.node.etcdformat;

import io.quorate.base.Ancestry;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.AncestryTable;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.node.etcdformat.bbolt.BoltWriter;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.MetaRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Writes the store of etcd ("backend") with all that {@link BackendImport} reads. It has no
 * members, since a restore brings its own. It has no storage version either, so that each etcd from
 * 3.5 on accepts it and sets the version itself.
 *
 * <p>The file is produced as it is read, in two passes, because its head describes its end. The
 * first pass needs only the sizes of the revisions. Not thread-safe; blocks.
 */
public final class BackendExport implements AutoCloseable {
  /** The bucket with the times of revisions, which etcd keeps and ignores. */
  static final String TIMES = "quorateTimes";

  /**
   * The same for the timeline of the store, its ancestry, and the revision up to which they hold.
   */
  static final String ANCESTRY = "quorateAncestry";

  /** The value of an alarm that clears itself. etcd reads only the keys of alarms. */
  static final Bytes BY_QUOTA = Bytes.wrap(new byte[] {1});

  /** Buckets that etcd expects, and whose content does not belong to a new cluster. */
  private static final List<String> EMPTY_BUCKETS =
      List.of("cluster", "members", "members_removed");

  /** The rows that one step measures, or reads from a system table. */
  private static final int STEP_ROWS_MAX = 512;

  /** An estimate of the heap that a user, role or alarm takes beyond its row, in bytes. */
  private static final int ROW_OVERHEAD_BYTES = 256;

  /** A part of a pass. */
  private interface Step {
    /** Writes some rows; false if there are no more. */
    boolean run() throws IOException;
  }

  private interface RowWriter {
    void write(Bytes key, Bytes value) throws IOException;
  }

  private final DiskView disk;
  private final MetaRows.DiskState state;
  private final LongConsumer reserveHeap;
  private final SortedMap<String, SortedMap<Bytes, Bytes>> smallBuckets = new TreeMap<>();
  private final Deque<ByteBuffer> ready = new ArrayDeque<>();
  private Pass pass;
  private Bytes head = Bytes.EMPTY;
  private long remaining;
  private int largestNodeBytes;

  /**
   * @param disk the whole state of a member, which stays open until this is closed
   * @param cluster the ID of its cluster, if that is known
   * @param reserveHeap is told how many more bytes of heap are needed, and may refuse by throwing
   */
  public BackendExport(DiskView disk, OptionalLong cluster, LongConsumer reserveHeap)
      throws BadSnapshotException {
    MetaRows.DiskState found = MetaRows.stateOf(disk);
    if (found == null) {
      throw new BadSnapshotException("the file is not a Quorate snapshot: it has no state");
    }
    if (found.unfinished()) {
      throw new BadSnapshotException(
          "the store ends in the middle of a large write: export the member's data directory");
    }
    this.disk = disk;
    this.state = found;
    this.reserveHeap = reserveHeap;
    collectSmallBuckets();
    collectAncestry(cluster);
    this.pass = new Pass(this::count);
  }

  private void collectAncestry(OptionalLong cluster) {
    Ancestry stored = AncestryTable.read(disk);
    if (cluster.isPresent() || !stored.forks().isEmpty()) {
      long id = cluster.orElseGet(() -> stored.forks().getLast().cluster());
      SortedMap<Bytes, Bytes> rows = bucket(ANCESTRY);
      rows.put(Bytes.utf8("ancestry"), stored.of(id).encode());
      rows.put(Bytes.utf8("timeline"), Bytes.ofLong(stored.timeline(id)));
      rows.put(Bytes.utf8("revision"), Bytes.ofLong(state.meta().revision()));
    }
  }

  /** These are sorted in memory: the order of their keys is not that of the store. */
  private void collectSmallBuckets() {
    EMPTY_BUCKETS.forEach(this::bucket);
    SortedMap<Bytes, Bytes> meta = bucket("meta");
    putRevision(meta, "finishedCompactRev", state.compactionFinished());
    putRevision(meta, "scheduledCompactRev", state.meta().compacted());
    for (SystemTable table : List.of(SystemTable.ALARM, SystemTable.AUTH)) {
      disk.scan(
          table,
          Bytes.EMPTY,
          (key, row) -> {
            reserveHeap.accept(ROW_OVERHEAD_BYTES + 2L * row.size());
            return true;
          });
    }
    SortedMap<Bytes, Bytes> alarms = bucket("alarm");
    StateMachine.alarmsOn(
        disk,
        (alarm, byQuota) ->
            alarms.put(BackendCodec.encode(alarm), byQuota ? BY_QUOTA : Bytes.EMPTY));
    AuthState auth = StateMachine.authOn(disk);
    bucket("auth")
        .put(Bytes.utf8("authEnabled"), new ByteWriter(1).put(auth.isEnabled()).toBytes());
    bucket("auth").put(Bytes.utf8("authRevision"), Bytes.ofLong(auth.revision()));
    SortedMap<Bytes, Bytes> users = bucket("authUsers");
    auth.users().forEach(user -> users.put(Bytes.utf8(user.name()), BackendCodec.encode(user)));
    SortedMap<Bytes, Bytes> roles = bucket("authRoles");
    auth.roles().forEach(role -> roles.put(Bytes.utf8(role.name()), BackendCodec.encode(role)));
  }

  private SortedMap<Bytes, Bytes> bucket(String name) {
    return smallBuckets.computeIfAbsent(name, absent -> new TreeMap<>());
  }

  private static void putRevision(Map<Bytes, Bytes> meta, String name, long revision) {
    if (revision != KvStore.NEVER_COMPACTED) {
      meta.put(Bytes.utf8(name), new RevisionKey(revision, 0, false).encode());
    }
  }

  /** Does a short step of the first pass, if one is left; true if the file can be read now. */
  public boolean prepare() throws IOException {
    if (head.isEmpty() && !pass.step()) {
      head = pass.out.finish();
      remaining += head.size();
      // One leaf is being read while the next one has its first value.
      reserveHeap.accept(2L * largestNodeBytes);
      enqueue(head.size(), List.of(head));
      pass.revisions.close();
      pass = new Pass(this::enqueue);
    }
    return !head.isEmpty();
  }

  private void count(int bytes, List<Bytes> unused) {
    remaining += bytes;
    largestNodeBytes = Math.max(largestNodeBytes, bytes);
  }

  private void enqueue(int bytes, List<Bytes> content) {
    int zeros = bytes;
    for (Bytes piece : content) {
      ready.add(ByteBuffer.wrap(piece.unsafeArray()));
      zeros -= piece.size();
    }
    ready.add(ByteBuffer.allocate(zeros));
  }

  /** The bytes that are left to read, after {@link #prepare}. */
  public long remaining() {
    return remaining;
  }

  /** Fills {@code part} with the next bytes, of which there are enough. Verifies each revision. */
  public void read(byte[] part) throws IOException {
    for (int filled = 0; filled < part.length; ) {
      while (ready.isEmpty()) {
        if (!pass.step()) {
          Check.that(pass.out.finish().equals(head), "the two passes of an export differ");
        }
      }
      int length = Math.min(part.length - filled, ready.element().remaining());
      if (!ready.element().get(part, filled, length).hasRemaining()) {
        ready.remove();
      }
      filled += length;
    }
    remaining -= part.length;
    Check.that(remaining > 0 || pass.steps.isEmpty(), "an export exceeds its measured size");
  }

  @Override
  public void close() {
    pass.revisions.close();
  }

  /** One pass over all buckets. */
  private final class Pass {
    private final DiskView.RevisionCursor revisions = disk.revisions(0);
    private final Deque<Step> steps = new ArrayDeque<>();
    private final BoltWriter out;
    private Bytes nextTableKey = Bytes.EMPTY;
    private long measuredRows;

    Pass(BoltWriter.Output output) {
      out = new BoltWriter(output);
      add("key", head.isEmpty() ? this::measureRevisions : this::writeRevision);
      add("lease", () -> writeTable(SystemTable.LEASE, this::writeLease));
      add(TIMES, () -> writeTable(SystemTable.TIME, this::writeTime));
      smallBuckets.forEach((name, rows) -> add(name, () -> writeAll(rows)));
    }

    private void add(String bucket, Step rows) {
      steps.add(() -> {
        out.begin(bucket);
        nextTableKey = Bytes.EMPTY;
        return false;
      });
      steps.add(rows);
    }

    /** Does the next step; false if that was the last. */
    boolean step() throws IOException {
      if (!steps.element().run()) {
        steps.remove();
      }
      return !steps.isEmpty();
    }

    /** Any ascending keys will do, since that of a tombstone takes the same room as the others. */
    private boolean measureRevisions() throws IOException {
      while (revisions.skim()) {
        Bytes key = new RevisionKey(++measuredRows, 0, false).encode();
        out.put(key, List.of(), revisions.encodedBytesMax());
        if (measuredRows % STEP_ROWS_MAX == 0) {
          return true;
        }
      }
      return false;
    }

    private boolean writeRevision() throws IOException {
      if (!revisions.next()) {
        return false;
      }
      RevisionRow row = revisions.row();
      Bytes key = new RevisionKey(row.main(), row.sub(), row.isTombstone()).encode();
      out.put(key, row.kv().encodeInPieces(), revisions.encodedBytesMax());
      return true;
    }

    private boolean writeTable(SystemTable table, RowWriter writer) throws IOException {
      List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
      disk.scanFrom(
          table,
          nextTableKey,
          (key, value) -> rows.add(Map.entry(key, value)) && rows.size() <= STEP_ROWS_MAX);
      boolean more = rows.size() > STEP_ROWS_MAX;
      if (more) {
        nextTableKey = rows.remove(STEP_ROWS_MAX).getKey();
      }
      for (Map.Entry<Bytes, Bytes> row : rows) {
        writer.write(row.getKey(), row.getValue());
      }
      return more;
    }

    private void writeLease(Bytes id, Bytes row) throws IOException {
      out.put(id, BackendCodec.encode(ReplicatedLease.decode(id.longAt(0), row)));
    }

    private void writeTime(Bytes key, Bytes row) throws IOException {
      writeAll(RevisionTimes.endedAt(state.meta().revision(), key, row));
    }

    private boolean writeAll(SortedMap<Bytes, Bytes> rows) throws IOException {
      for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
        out.put(row.getKey(), row.getValue());
      }
      return false;
    }
  }
}
