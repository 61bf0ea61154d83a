package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyCountTest extends LmdbFixture {
  private static final int KEYS = 30;

  private final Set<Bytes> live = new TreeSet<>();

  /** Every third key is too long for LMDB. */
  private static Bytes key(int number) {
    return Bytes.utf8("k" + number + (number % 3 == 0 ? "l".repeat(600) : ""));
  }

  private void put(int number) {
    harness.write(new KvOp.Put(key(number), Bytes.utf8("v"), 0, false, false, false));
    live.add(key(number));
  }

  private void delete(int number) {
    harness.write(new KvOp.DeleteRange(KeyRange.single(key(number)), false));
    live.remove(key(number));
  }

  @BeforeEach
  void write() {
    for (int i = 0; i < KEYS; i++) {
      put(i);
    }
    harness.flush();
  }

  private OptionalLong count() {
    return disk.keyCount(harness.store().memtables());
  }

  private OptionalLong countOnDisk() {
    return disk.keyCount(new KvStore(KvStore.FIRST_REVISION, 0, 0).memtables());
  }

  private Bytes row() {
    try (DiskView view = disk.openView()) {
      return view.get(SystemTable.META, MetaRows.KEY_COUNT).orElseThrow();
    }
  }

  private void reopenWith(@Nullable Bytes row) {
    harness.flush();
    LmdbGeneration lmdb = disk.store().generation();
    try (var txn = lmdb.env().txnWrite()) {
      new LmdbWriter(lmdb).putTable(txn, SystemTable.META, MetaRows.KEY_COUNT, row);
      txn.commit();
    }
    disk.reopen();
  }

  private void assertCountedAgain() {
    assertThat(countOnDisk()).isEmpty();
    assertThat(disk.store().countKeys(KEYS)).isTrue();
    assertThat(countOnDisk()).hasValue(live.size());
  }

  @Test
  void aCrashLeavesTheCountOfTheCheckpoint() {
    delete(1);
    assertThat(count()).hasValue(KEYS - 1);
    disk.reopen();
    assertThat(countOnDisk()).hasValue(KEYS);
  }

  @Test
  void anEntryThatIsRolledBackLeavesNoCount() {
    try {
      harness.write(
          new KvOp.DeleteRange(new KeyRange(Bytes.EMPTY, null), false),
          () -> {
            if (countOnDisk().orElseThrow() < KEYS) {
              throw new CancellationException("a crash");
            }
          });
    } catch (CancellationException crash) {
      disk.reopen();
    }
    assertCountedAgain();
  }

  @Test
  void ignoresTheRowThatAnEarlierReleaseHasLeftBehind() {
    Bytes stale = row();
    delete(1);
    reopenWith(stale);
    assertCountedAgain();
  }

  @Test
  void ignoresADamagedRow() {
    byte[] flipped = row().toArray();
    flipped[15] ^= 1;
    for (Bytes damaged : List.of(Bytes.wrap(flipped), Bytes.EMPTY, Bytes.utf8("short"))) {
      reopenWith(damaged);
      assertCountedAgain();
    }
  }

  @Test
  void countsInStepsWhileKeysChange() {
    SeededRandom random = new SeededRandom(1);
    for (int round = 0; round < 3; round++) {
      reopenWith(null);
      while (!disk.store().countKeys(4)) {
        assertThat(count()).isEmpty();
        for (int i = 0; i < 10; i++) {
          put(random.nextInt(KEYS));
          delete(random.nextInt(KEYS));
        }
        if (random.nextInt(3) > 0) {
          harness.compact(harness.store().revision());
          harness.removeRows(10);
        }
      }
      assertThat(count()).hasValue(live.size());
      harness.restart();
      assertThat(count()).hasValue(live.size());
    }
  }

  @Test
  void survivesADefragmentationAndARestoreWithAHigherRevision() throws IOException {
    Path copy = disk.store().beginDefragmentation().run();
    delete(1);
    harness.flush();
    disk.store().finishDefragmentation(copy);
    assertThat(count()).hasValue(KEYS - 1);
    disk.reopen();
    disk.store()
        .replaceMembership(StateMachine.bootstrapMemtable(List.of()), LmdbDisk.meta(1_000, 1_000));
    disk.reopen();
    assertThat(countOnDisk()).hasValue(KEYS - 1);
  }

  @Test
  void aRebuildCountsAgain() {
    DerivedTables.rebuild(disk.store());
    assertThat(countOnDisk()).isEmpty();
    disk.reopen();
    assertCountedAgain();
  }

  @Test
  void doesNotEnterTheHashOfASnapshot() throws Exception {
    long with = hash();
    reopenWith(null);
    assertThat(hash()).isEqualTo(with);
  }

  private long hash() throws Exception {
    Path file = Files.copy(LmdbStore.file(dir), dir.resolve("copy"));
    try (SnapshotStatusReader reader = new SnapshotStatusReader(file, Files.size(file))) {
      return reader.status(bytes -> {}).hash();
    } finally {
      Files.delete(file);
    }
  }
}
