package io.quorate.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.store.InitialStore;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreImport;
import io.quorate.storage.lmdb.StoreImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests interrupted snapshots that are resumed, without a cluster. */
class SnapshotResumeTest {
  private static final int ANY_ROWS = 1_000_000;
  private static final int VALUE_BYTES = 8 * 1024;
  private static final int KEYS = 60;

  @TempDir Path dir;

  private final SeededRandom random = new SeededRandom(7);
  @AutoClose private LmdbDisk sender;
  @AutoClose private LmdbDisk receiver;
  private KvStoreHarness harness;

  @BeforeEach
  void open() throws IOException {
    sender = new LmdbDisk(Files.createDirectories(dir.resolve("sender")));
    receiver = new LmdbDisk(Files.createDirectories(dir.resolve("receiver")));
    harness = new KvStoreHarness(sender);
  }

  private static void write(KvStoreHarness harness, SeededRandom random, int count) {
    for (int i = 0; i < count; i++) {
      int number = random.nextInt(KEYS);
      // Some keys are longer than LMDB allows.
      Bytes key = Bytes.utf8("k" + number + "k".repeat(number % 7 == 0 ? 600 : 0));
      if (random.nextInt(4) == 0) {
        harness.write(new KvOp.DeleteRange(KeyRange.single(key), false));
      } else {
        Bytes value = Bytes.utf8(Integer.toString(i).repeat(VALUE_BYTES / 4));
        harness.write(new KvOp.Put(key, value, 0, false, false, false));
      }
    }
    harness.flush();
  }

  private SnapshotReader reader(LmdbStore store, Revision held) {
    return new SnapshotReader(store, held, NodeLimits.DEFAULT.snapshotChunkBytes());
  }

  private Revision held() throws IOException {
    StoreImports.Suspended held = receiver.store().imports().suspended();
    return held == null
        ? Revision.START
        : SnapshotCodec.decodeLastRow(SnapshotCodec.encodeLastRow(held));
  }

  /** Transfers {@code chunks} of a snapshot and interrupts it; returns their size in bytes. */
  private long transfer(SnapshotReader reader, int chunks) throws IOException {
    StoreImport content = open(reader);
    long bytes = 0;
    for (int i = 0; i < chunks; i++) {
      Bytes chunk = reader.next();
      bytes += chunk.size();
      SnapshotCodec.add(chunk, content);
    }
    content.suspend();
    reader.close();
    return bytes;
  }

  /** Transfers the rest of a snapshot and installs it; returns its size in bytes. */
  private long transferAll(SnapshotReader reader) throws IOException {
    StoreImport content = open(reader);
    long bytes = 0;
    boolean whole = false;
    while (!whole) {
      Bytes chunk = reader.next();
      bytes += chunk.size();
      whole = SnapshotCodec.add(chunk, content);
    }
    content.finish();
    receiver.store().install(content);
    return bytes;
  }

  @Test
  void omitsEndedLeasesForAMemberOfAnEarlierRelease() throws IOException {
    write(harness, random, 1);
    KvStore rows = new KvStore(1, KvStore.NEVER_COMPACTED, 0);
    rows.putTable(SystemTable.ENDED_LEASE, Bytes.utf8("k"), Bytes.utf8("v"));
    sender.store().writeCheckpoint(rows.switchMemtable(), sender.store().meta());
    Bytes present = SnapshotCodec.encodeLastRow(null);
    assertThat(SnapshotCodec.decodeLastRow(present)).isEqualTo(Revision.START);
    for (Bytes answer : List.of(Bytes.EMPTY, Bytes.wrap(new byte[] {5, 1}), present)) {
      transferAll(reader(sender.store(), Revision.START).fittedTo(answer));
      try (DiskView view = receiver.openView()) {
        assertThat(view.get(SystemTable.ENDED_LEASE, Bytes.utf8("k")).isPresent())
            .isEqualTo(answer.equals(present));
      }
    }
  }

  private StoreImport open(SnapshotReader reader) throws IOException {
    return reader.resumed().equals(Revision.START)
        ? receiver.store().imports().begin()
        : receiver.store().imports().resume(reader.resumed());
  }

  private static List<String> rows(LmdbStore store) {
    List<String> rows = new ArrayList<>();
    try (DiskView view = store.openView();
        DiskView.RevisionCursor revisions = view.revisions(0);
        DiskView.KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
      while (revisions.next()) {
        rows.add(revisions.row().toString());
      }
      while (keys.next()) {
        rows.add("key " + keys.row(true));
      }
    }
    rows.add("bytes " + store.diskBytes() + " " + store.meta() + " " + store.compactionProgress());
    return rows;
  }

  @Test
  void readsTheSystemTablesOfOneCheckpointChunkByChunk() throws IOException {
    List<ClusterMember> members = new ArrayList<>();
    for (int id = 1; id <= 100; id++) {
      members.add(new ClusterMember(id, "m".repeat(VALUE_BYTES), List.of(), List.of(), false));
    }
    InitialStore.bootstrap(sender.store(), members);
    try (SnapshotReader reader = reader(sender.store(), Revision.START)) {
      assertThat(reader.next().size()).isLessThan(50 * VALUE_BYTES);
      assertThat(sender.store().openViews()).as("the rest is still on disk").isOne();
    }
    assertThat(sender.store().openViews()).isZero();
    SnapshotReader reader = reader(sender.store(), Revision.START);
    InitialStore.bootstrap(
        sender.store(), List.of(new ClusterMember(101, "later", List.of(), List.of(), false)));
    transferAll(reader);
    assertThat(sender.store().openViews()).isZero();
    List<Bytes> ids = new ArrayList<>();
    try (DiskView view = receiver.openView()) {
      view.scan(SystemTable.MEMBER, Bytes.EMPTY, (key, value) -> ids.add(key));
    }
    assertThat(ids).hasSize(100);
  }

  @Test
  void sendsOnlyTheRest() throws IOException {
    write(harness, random, 400);
    long first = transfer(reader(sender.store(), held()), 6);
    write(harness, random, 100);
    assertThat(held()).isNotEqualTo(Revision.START);
    SnapshotReader rest = reader(sender.store(), held());
    long second = transferAll(rest);
    assertThat(rows(receiver.store())).isEqualTo(rows(sender.store()));
    long whole = transferAll(reader(sender.store(), Revision.START));
    // Rows that are only named take few bytes.
    assertThat(second).isLessThan(whole - first * 9 / 10);
    assertThat(rest.rowsSent()).isPositive();
    assertThat(rows(receiver.store())).isEqualTo(rows(sender.store()));
  }

  @Test
  void dropsRowsThatWereCompactedMeanwhile() throws IOException {
    write(harness, random, 400);
    transfer(reader(sender.store(), held()), 6);
    write(harness, random, 200);
    long all = rows(sender.store()).size();
    harness.compact(400);
    assertThat(harness.removeRows(ANY_ROWS)).isTrue();
    assertThat(rows(sender.store())).hasSizeLessThan((int) all * 2 / 3);
    SnapshotReader rest = reader(sender.store(), held());
    assertThat(rest.resumed()).isNotEqualTo(Revision.START);
    transferAll(rest);
    assertThat(rows(receiver.store())).isEqualTo(rows(sender.store()));
  }

  @Test
  void resumesAfterARestartAndSeveralInterruptions() throws IOException {
    write(harness, random, 400);
    transfer(reader(sender.store(), held()), 4);
    Revision last = held();
    for (int round = 0; round < 5; round++) {
      receiver.reopen();
      write(harness, random, 50);
      harness.compact(60 + 20 * round);
      harness.removeRows(100);
      // Some interruptions come while kept rows are named.
      transfer(reader(sender.store(), held()), 4);
      assertThat(held()).isGreaterThanOrEqualTo(last);
      last = held();
    }
    transferAll(reader(sender.store(), held()));
    assertThat(rows(receiver.store())).isEqualTo(rows(sender.store()));
    assertThat(held()).isEqualTo(Revision.START);
  }

  @Test
  void resumesAfterAnInterruptionWhileItWroteTheKeys() throws IOException {
    write(harness, random, 400);
    SnapshotReader all = reader(sender.store(), held());
    StoreImport content = open(all);
    while (!SnapshotCodec.add(all.next(), content)) {
      // The next chunk follows.
    }
    content.writeKeys();
    content.suspend();
    write(harness, random, 50);
    transferAll(reader(sender.store(), held()));
    assertThat(rows(receiver.store())).isEqualTo(rows(sender.store()));
  }

  @Test
  void rejectsDifferentRows() throws IOException {
    write(harness, random, 400);
    transfer(reader(sender.store(), held()), 6);
    try (LmdbDisk other = new LmdbDisk(Files.createDirectories(dir.resolve("other")))) {
      write(new KvStoreHarness(other), new SeededRandom(8), 400);
      SnapshotReader rest = reader(other.store(), held());
      assertThatThrownBy(() -> transferAll(rest)).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void rejectsMissingRows() throws IOException {
    write(harness, random, 400);
    transfer(reader(sender.store(), held()), 6);
    // This sender has removed fewer rows than the first one.
    try (LmdbDisk other = new LmdbDisk(Files.createDirectories(dir.resolve("other")))) {
      write(new KvStoreHarness(other), new SeededRandom(7), 400);
      harness.compact(300);
      harness.removeRows(ANY_ROWS);
      transfer(reader(sender.store(), held()), 3);
      SnapshotReader rest = reader(other.store(), held());
      assertThatThrownBy(() -> transferAll(rest)).hasMessageContaining("is not there");
    }
  }

  @Test
  void restartsIfTheReceiverHasMoreThanTheSnapshot() throws IOException {
    write(harness, random, 400);
    transfer(reader(sender.store(), held()), 9);
    try (LmdbDisk other = new LmdbDisk(Files.createDirectories(dir.resolve("other")))) {
      write(new KvStoreHarness(other), new SeededRandom(7), 20);
      SnapshotReader all = reader(other.store(), held());
      assertThat(all.resumed()).isEqualTo(Revision.START);
      transferAll(all);
      assertThat(rows(receiver.store())).isEqualTo(rows(other.store()));
    }
  }

  @Test
  void encodesWhereTheSnapshotResumes() {
    SnapshotMeta meta = new SnapshotMeta(9, 2, Membership.of(Set.of(1L, 2L)));
    Message.InstallSnapshot message = new Message.InstallSnapshot(1, 2, 3, meta);
    for (Revision place : List.of(Revision.START, new Revision(7, 0), new Revision(1L << 40, 12))) {
      SnapshotCodec.Header header = new SnapshotCodec.Header(place, message);
      assertThat(SnapshotCodec.Header.decode(header.encode())).isEqualTo(header);
    }
    assertThat(SnapshotCodec.decodeLastRow(SnapshotCodec.encodeLastRow(null)))
        .isEqualTo(Revision.START);
  }
}
