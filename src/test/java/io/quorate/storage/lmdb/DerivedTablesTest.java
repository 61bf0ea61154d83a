package io.quorate.storage.lmdb;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskRows;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.AttachedKeys;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

@Tag("slow")
class DerivedTablesTest {
  private static final long LEASE = 7;
  private static final int MANY = 2 * DerivedTables.BATCH_ROWS_MAX + 1;

  @TempDir Path dir;
  private List<String> intact;

  @BeforeEach
  void write() {
    List<KvOp> leased = new ArrayList<>(List.of(putOf("l".repeat(600), "long", LEASE)));
    for (int i = 0; i < MANY; i++) {
      leased.add(putOf("k" + i, "v", LEASE));
    }
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.grant(LEASE);
      harness.write(putOf("a", "old", 0));
      harness.write(putOf("a", "new", 0));
      harness.write(putOf("large", "v".repeat(5_000), 0));
      harness.write(new KvOp.Txn(List.of(), leased, List.of()));
      harness.write(deleteOf("k1"));
      harness.flush();
    }
    // The harness keeps leases only in memory.
    Tampering.change(
        dir,
        (lmdb, txn) -> {
          LmdbWriter writer = new LmdbWriter(lmdb);
          writer.putTable(txn, SystemTable.LEASE, Bytes.ofLong(LEASE), Bytes.EMPTY);
          for (KvOp op : leased) {
            Bytes key = ((KvOp.Put) op).key();
            if (!key.equals(Bytes.utf8("k1"))) {
              attach(writer, txn, LEASE, key);
            }
          }
        });
    intact = rows();
  }

  private static void attach(LmdbWriter writer, Txn<ByteBuffer> txn, long lease, Bytes key) {
    writer.putTable(
        txn, SystemTable.LEASE_KEY, AttachedKeys.rowKey(lease, key), AttachedKeys.rowValue(key));
  }

  private List<String> rows() {
    List<String> rows = new ArrayList<>();
    try (LmdbDisk disk = new LmdbDisk(dir);
        DiskView view = disk.openView();
        DiskView.KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
      while (keys.next()) {
        rows.add(keys.row(true).toString());
      }
      view.scan(SystemTable.LEASE_KEY, Bytes.EMPTY, (key, value) -> rows.add(key + "=" + value));
    }
    return rows;
  }

  private long rebuild() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      return DerivedTables.rebuild(disk.store());
    }
  }

  private void assertRebuiltAfter(BiConsumer<LmdbGeneration, Txn<ByteBuffer>> damage) {
    Tampering.change(dir, damage);
    assertThat(rebuild()).isPositive();
    assertThat(rows()).isEqualTo(intact);
  }

  @Test
  void detachesMoreKeysThanOneBatchHolds() {
    assertRebuiltAfter((lmdb, txn) -> {
      LmdbWriter writer = new LmdbWriter(lmdb);
      for (int i = 0; i < MANY; i++) {
        attach(writer, txn, LEASE + 1, Bytes.utf8("k" + i));
      }
    });
  }

  @Test
  void writesNothingToAnIntactStore() {
    assertThat(rebuild()).isZero();
  }

  @Test
  void removesTheDroppedRowOfAKeyThatWasWrittenAgain(@TempDir Path other) {
    KvOp deletion = new KvOp.DeleteRange(new KeyRange(Bytes.EMPTY, null), false);
    try (LmdbDisk disk = new LmdbDisk(other)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("a", "first", 0));
      harness.write(putOf("b", "first", 0));
      harness.write(
          new KvOp.Txn(
              List.of(),
              List.of(deletion, putOf("a", "second", 0), putOf("b", "second", 0)),
              List.of()));
      harness.write(putOf("c", "v", 0));
      harness.compact(harness.store().revision());
      harness.removeRows(100);
      assertThat(DerivedTables.hasDroppedKeys(disk.store())).isFalse();
      LmdbGeneration lmdb = disk.store().generation();
      try (Txn<ByteBuffer> txn = lmdb.env().txnWrite()) {
        lmdb.keys().delete(txn, new LmdbKeys().ofKey(Bytes.utf8("a")));
        txn.commit();
      }
      harness.write(putOf("a", "again", 0));
      harness.write(putOf("b", "again", 0));
      harness.flush();
      assertThat(DerivedTables.hasDroppedKeys(disk.store())).isTrue();

      DerivedTables.restoreDroppedKeys(disk.store(), key -> {});
      assertThat(DiskRows.of(disk))
          .map(row -> row.key() + "=" + row.kv().value().bytes())
          .containsExactly("b=second", "c=v", "a=again", "b=again");
    }
  }

  @Test
  void rebuildsEmptyTables() {
    assertRebuiltAfter((lmdb, txn) -> {
      lmdb.keys().drop(txn, false);
      lmdb.longKeys().drop(txn, false);
      try (Cursor<ByteBuffer> cursor = lmdb.systemTables().openCursor(txn)) {
        for (boolean at = cursor.first(); at; at = cursor.next()) {
          if (LmdbKeys.isOf(cursor.key(), SystemTable.LEASE_KEY)) {
            cursor.delete();
          }
        }
      }
    });
  }

  @Test
  void replacesDamagedRowsAndDetachesOtherKeys() {
    assertRebuiltAfter((lmdb, txn) -> {
      LmdbWriter writer = new LmdbWriter(lmdb);
      for (int i = 0; i < MANY; i++) {
        Tampering.flip(lmdb.keys(), txn, new LmdbKeys().ofKey(Bytes.utf8("k" + i)));
        attach(writer, txn, LEASE + 1, Bytes.utf8("k" + i));
      }
      try (Cursor<ByteBuffer> cursor = lmdb.longKeys().openCursor(txn)) {
        cursor.first();
        ByteBuffer key = cursor.key();
        Tampering.flip(
            lmdb.longKeys(), txn, ByteBuffer.allocateDirect(key.remaining()).put(key).flip());
      }
    });
  }

  @Test
  void neverTakesAnOlderRevisionForADamagedOne() {
    Tampering.damageKey(dir, "a");
    Tampering.damageRevision(dir, new Revision(3, 0));
    assertThatThrownBy(this::rebuild).isInstanceOf(CorruptStoreException.class);
    try (LmdbDisk disk = new LmdbDisk(dir);
        DiskView view = disk.openView()) {
      assertThatThrownBy(() -> view.newest(Bytes.utf8("a"))).hasMessageContaining("checksum");
    }
  }

  @Test
  void keepsAnIntactKeyThatContradictsItsRevision() {
    Tampering.replace(dir, "a", "other", false);
    assertThat(rebuild()).isZero();
    assertThat(rows()).isEqualTo(intact);
  }
}
