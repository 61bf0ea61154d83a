package io.quorate.storage.lmdb;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskRows;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.testkit.Folders;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LmdbStoreTest {
  @TempDir Path dir;

  @Test
  void isEmptyWhenItIsNew() throws IOException {
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES);
        DiskView view = store.openView()) {
      assertThat(store.meta()).isNull();
      assertThat(store.diskBytes()).isZero();
      assertThat(store.compactionProgress().finished()).isEqualTo(KvStore.NEVER_COMPACTED);
      assertThat(DiskRows.of(view)).isEmpty();
      assertThat(view.newest(Bytes.utf8("a"))).isNull();
      assertThat(view.at(new Revision(2, 0))).isNull();
    }
  }

  /** An embedded member restarts in the same process, in which a read may still be running. */
  @Test
  void opensAgainOnlyAfterTheLastReaderHasFinished() throws Exception {
    DiskView late;
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES)) {
      late = store.openView();
    }
    var opened = new FutureTask<>(() -> new LmdbStore(dir, LmdbDisk.MAP_BYTES));
    Thread opener = Thread.ofPlatform().start(opened);
    await().until(() -> opened.isDone() || opener.getState() == Thread.State.WAITING);
    late.close();
    try (LmdbStore store = opened.get();
        DiskView view = store.openView()) {
      assertThat(DiskRows.of(view)).isEmpty();
    }
  }

  @Test
  void readerThatOutlastsTheWaitDoesNotBreakTheNextStore() throws IOException {
    DiskView late;
    Path generation;
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES)) {
      late = store.openView();
      generation = store.generation().dir();
    }
    LmdbGeneration.awaitClosed(generation, Duration.ZERO);
    LmdbGeneration next = new LmdbGeneration(generation, LmdbDisk.MAP_BYTES);
    try {
      next.retain();
      next.view().close();
      late.close();
      next.retain();
      try (DiskView view = next.view()) {
        assertThat(DiskRows.of(view)).isEmpty();
      }
    } finally {
      next.release();
    }
  }

  @Test
  void readsACheckpointAfterAReopen() throws IOException {
    Membership members =
        new Membership(
            new TreeSet<>(Set.of(1L, -2L)),
            new TreeSet<>(Set.of(3L)),
            new TreeSet<>(Set.of(4L)),
            new TreeSet<>(),
            true);
    StoreMeta meta = new StoreMeta(17, 3, 2, -1, 4, members);
    KvStore keys = new KvStore(1, -1, 0);
    keys.putTable(SystemTable.LEASE, Bytes.ofLong(7), Bytes.utf8("facts"));
    keys.putTable(SystemTable.LEASE_KEY, Bytes.ofLong(7), Bytes.EMPTY);
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES)) {
      store.writeCheckpoint(keys.switchMemtable(), meta);
    }
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES);
        DiskView view = store.openView()) {
      assertThat(store.meta()).isEqualTo(meta);
      List<String> seen = new ArrayList<>();
      for (SystemTable table :
          List.of(SystemTable.LEASE, SystemTable.LEASE_KEY, SystemTable.MEMBER)) {
        view.scan(table, Bytes.EMPTY, (key, value) -> seen.add(key + "=" + value));
      }
      String seven = Bytes.ofLong(7).toString();
      assertThat(seen).containsExactly(seven + "=facts", seven + "=");
    }
  }

  @Test
  void losesUnwrittenRowsWhenItReopens() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("a", "1"));
      harness.flush();
      harness.write(putOf("b", "2"));
      List<RevisionRow> before = DiskRows.of(disk);
      disk.reopen();
      assertThat(DiskRows.of(disk)).isEqualTo(before).hasSize(1);
      assertThat(disk.store().meta().revision()).isEqualTo(2);
      assertThat(disk.bytes()).isEqualTo(RevisionRow.countedBytes(1, 1));
    }
  }

  @Test
  void keepsAViewAsItWasWhileCheckpointsFollow() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("a", "1"));
      harness.flush();
      try (DiskView old = disk.openView()) {
        List<RevisionRow> before = DiskRows.of(old);
        for (int i = 0; i < 20; i++) {
          harness.write(putOf("a", "next" + i));
          harness.flush();
        }
        harness.compact(harness.store().revision());
        assertThat(harness.removeRows(100)).isTrue();
        assertThat(DiskRows.of(old)).isEqualTo(before);
        assertThat(old.newest(Bytes.utf8("a")).kv().value().bytes()).isEqualTo(Bytes.utf8("1"));
      }
      try (DiskView fresh = disk.openView()) {
        assertThat(DiskRows.of(fresh)).hasSize(1);
        assertThat(fresh.newest(Bytes.utf8("a")).kv().value().bytes())
            .isEqualTo(Bytes.utf8("next19"));
      }
    }
  }

  @Test
  void losesNothingThatIsWrittenWhileItDefragments() throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      String big = "x".repeat(5000);
      for (int i = 0; i < 400; i++) {
        harness.write(putOf("key" + i % 10, big + i));
      }
      harness.write(putOf("k".repeat(600), "long"));
      harness.compact(harness.store().revision());
      assertThat(harness.removeRows(10_000)).isTrue();
      long before = disk.store().fileBytes();
      try (DiskView old = disk.openView()) {
        List<RevisionRow> oldRows = DiskRows.of(old);
        Path copy = disk.store().beginDefragmentation().run();
        harness.write(putOf("key3", "while it copies"));
        harness.write(putOf("new", "while it copies"));
        harness.write(putOf("k".repeat(601), "while it copies"));
        harness.write(deleteOf("key4"));
        harness.store().putTable(SystemTable.LEASE, Bytes.ofLong(9), Bytes.utf8("while it copies"));
        harness.flush();
        List<RevisionRow> all = DiskRows.of(disk);
        disk.store().finishDefragmentation(copy);
        assertThat(DiskRows.of(disk)).isEqualTo(all);
        // A view of the old generation stays valid.
        assertThat(DiskRows.of(old)).isEqualTo(oldRows);
      }
      assertThat(disk.store().fileBytes()).isLessThan(before / 4);
      assertThat(Folders.names(dir)).containsExactly("CURRENT", "gen-2");
      checkAfterDefragmentation(harness);
      harness.restart();
      checkAfterDefragmentation(harness);
    }
  }

  private static void checkAfterDefragmentation(KvStoreHarness harness) {
    long count = harness.range(KvOp.Range.of(new KeyRange(Bytes.EMPTY, null))).count();
    assertThat(count).isEqualTo(12);
    for (String key : new String[] {"key3", "new", "k".repeat(601)}) {
      KeyRange single = KeyRange.single(Bytes.utf8(key));
      assertThat(harness.range(KvOp.Range.of(single)).kvs().get(0).value().bytes())
          .isEqualTo(Bytes.utf8("while it copies"));
    }
    try (DiskView view = harness.disk().openView()) {
      List<Bytes> leases = new ArrayList<>();
      view.scan(SystemTable.LEASE, Bytes.EMPTY, (key, value) -> leases.add(key));
      assertThat(leases).containsExactly(Bytes.ofLong(9));
    }
  }

  @Test
  void compactsOnAfterADefragmentation() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int i = 0; i < 30; i++) {
        harness.write(putOf("a", "v" + i));
        harness.write(deleteOf("a"));
      }
      harness.write(putOf("b", "last"));
      harness.compact(harness.store().revision());
      assertThat(harness.removeRows(10)).isFalse();
      disk.defragment();
      disk.reopen();
      while (!harness.removeRows(10)) {
        disk.defragment();
      }
      assertThat(DiskRows.of(disk)).hasSize(1);
      assertThat(disk.bytes()).isEqualTo(RevisionRow.countedBytes(1, 4));
    }
  }

  @Test
  void removesWhatAnInterruptedDefragmentationLeft() throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("a", "1"));
      harness.flush();
      List<RevisionRow> before = DiskRows.of(disk);
      disk.store().beginDefragmentation().run();
      Files.createDirectory(dir.resolve("copy-of-f7fd05d"));
      assertThat(Folders.names(dir)).hasSize(4).contains("CURRENT", "gen-1", "gen-2");
      Files.writeString(dir.resolve("CURRENT.new"), "gen-2\n");
      disk.reopen();
      assertThat(Folders.names(dir)).contains("CURRENT", "gen-1").doesNotContain("gen-2");
      assertThat(Folders.names(dir).stream().filter(file -> file.startsWith("copy-"))).isEmpty();
      assertThat(DiskRows.of(disk)).isEqualTo(before);
      disk.defragment();
      disk.reopen();
      assertThat(Folders.names(dir)).contains("CURRENT", "gen-2").doesNotContain("gen-1");
      assertThat(DiskRows.of(disk)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gen-2", "import-1"})
  void freesTheSpaceOfALeftoverInParts(String leftover) throws IOException {
    long bytes = 40 << 20;
    try (LmdbDisk disk = new LmdbDisk(dir);
        RandomAccessFile file =
            new RandomAccessFile(
                Files.createDirectory(dir.resolve(leftover)).resolve("data.mdb").toFile(), "rw")) {
      file.setLength(bytes);
      disk.reopen();
      assertThat(Folders.names(dir)).containsExactly("CURRENT", "gen-1");
      await().until(() -> file.length() < bytes);
    }
  }

  @Test
  void compactsAndCopiesWhileAllReaderSlotsAreTaken() throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("a", "1"));
      harness.write(putOf("a", "2"));
      harness.compact(3);
      List<DiskView> all = disk.openAll();
      assertThat(harness.removeRows(100)).isTrue();
      disk.store().openSnapshot().close();
      disk.store().beginDefragmentation().close();
      assertThat(DiskRows.of(all.get(0))).hasSize(2);
      all.forEach(DiskView::close);
      assertThat(DiskRows.of(disk)).hasSize(1);
    }
  }

  @Test
  void opensNoViewOnceItIsClosed() {
    LmdbDisk disk = new LmdbDisk(dir);
    DiskView open = disk.openView();
    disk.close();
    // A view that was open stays valid.
    assertThat(DiskRows.of(open)).isEmpty();
    open.close();
    assertThatThrownBy(disk::openView).isInstanceOf(IllegalStateException.class);
  }
}
