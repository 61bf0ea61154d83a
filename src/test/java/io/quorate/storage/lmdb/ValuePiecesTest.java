package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

class ValuePiecesTest extends LmdbFixture {
  private static final int WHOLE_BYTES_MAX = 8_000;
  private static final int LARGE = 100_000;
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Revision FIRST = new Revision(2, 0);

  @BeforeEach
  void splitAlways() {
    disk.splitValues(new ValuePieces.Rule(WHOLE_BYTES_MAX, 0));
  }

  private Bytes put(Bytes key, int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(valueBytes).nextBytes(value);
    harness.write(new KvOp.Put(key, Bytes.wrap(value), 0, false, false, false));
    harness.flush();
    return Bytes.wrap(value);
  }

  private LmdbGeneration lmdb() {
    return disk.store().generation();
  }

  private Bytes stored(Dbi<ByteBuffer> table, ByteBuffer key) {
    try (Txn<ByteBuffer> txn = lmdb().env().txnRead()) {
      return Bytes.copyOf(Objects.requireNonNull(table.get(txn, key)));
    }
  }

  private Bytes storedState() {
    return stored(lmdb().systemTables(), new LmdbKeys().ofTable(SystemTable.META, MetaRows.STATE));
  }

  private boolean hasPieces() {
    try (Txn<ByteBuffer> txn = lmdb().env().txnRead()) {
      return new ValuePieces(lmdb(), new LmdbKeys(), (address, bytes) -> {}).exist(txn);
    }
  }

  private Bytes value(Bytes key) {
    try (DiskView view = disk.openView()) {
      return Objects.requireNonNull(view.newest(key)).kv().value().bytes();
    }
  }

  private void compactAll() {
    harness.compact(harness.store().revision());
    assertThat(harness.removeRows(100)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {WHOLE_BYTES_MAX + 1, 2 * 4_080, 2 * 4_080 + 1, 1_500_000})
  void readsAValueAndItsSize(int bytes) {
    Bytes value = put(KEY, bytes);
    put(Bytes.utf8("next"), LARGE);
    disk.reopen();
    assertThat(stored(lmdb().revs(), new LmdbKeys().ofRevision(FIRST)).size()).isLessThan(30);
    assertThat(value(KEY)).isEqualTo(value);
    try (DiskView view = disk.openView();
        DiskView.RevisionCursor rows = view.revisions(0);
        DiskView.KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
      assertThat(Objects.requireNonNull(view.sizeOf(FIRST)).valueBytes()).isEqualTo(bytes);
      assertThat(Objects.requireNonNull(rows.nextHead()).valueBytes()).isEqualTo(bytes);
      assertThat(rows.encodedBytesMax()).isBetween(bytes + 8, bytes + 30);
      assertThat(rows.row().kv().value().bytes()).isEqualTo(value);
      assertThat(keys.next()).isTrue();
      assertThat(keys.sized().valueBytes()).isEqualTo(bytes);
    }
  }

  @Test
  void keepsSmallerValuesAndThoseOfLongKeysWhole() {
    put(KEY, WHOLE_BYTES_MAX);
    put(Bytes.utf8("k".repeat(LmdbKeys.SHORT_BYTES_MAX + 1)), LARGE);
    assertThat(hasPieces()).isFalse();
    Bytes longest = Bytes.utf8("k".repeat(LmdbKeys.SHORT_BYTES_MAX));
    Bytes value = put(longest, LARGE);
    assertThat(hasPieces()).isTrue();
    assertThat(value(longest)).isEqualTo(value);
  }

  @Test
  void splitsOnlyBesideManyFreePages() {
    disk.splitValues(new ValuePieces.Rule(WHOLE_BYTES_MAX, 5 * LARGE));
    for (int i = 0; i < 10; i++) {
      put(KEY, LARGE);
    }
    assertThat(hasPieces()).isFalse();
    compactAll();
    put(KEY, LARGE);
    assertThat(hasPieces()).isTrue();
  }

  @Test
  void aCompactionRemovesThePiecesOfItsRows() {
    put(KEY, LARGE);
    Bytes other = put(Bytes.utf8("other"), LARGE + 1);
    put(KEY, 1);
    compactAll();
    assertThat(value(Bytes.utf8("other"))).isEqualTo(other);
    put(Bytes.utf8("other"), 1);
    compactAll();
    assertThat(hasPieces()).isFalse();
    assertThat(disk.bytes())
        .isEqualTo(RevisionRow.countedBytes(1, 1) + RevisionRow.countedBytes(5, 1));
    put(KEY, 2);
    assertThat((int) storedState().at(0)).isEqualTo(5);
  }

  @Test
  void aDefragmentationJoinsThePieces() throws Exception {
    Bytes before = put(KEY, LARGE);
    StoreCopy copy = disk.store().beginDefragmentation();
    Bytes during = put(Bytes.utf8("during"), LARGE + 1);
    disk.store().finishDefragmentation(copy.run());
    assertThat(hasPieces()).isFalse();
    assertThat((int) storedState().at(0)).isEqualTo(5);
    assertThat(value(KEY)).isEqualTo(before);
    assertThat(value(Bytes.utf8("during"))).isEqualTo(during);
  }

  /** A member that receives the rows of a view has no pieces. */
  @Test
  void aViewHidesTheMarkOfPieces() {
    put(KEY, LARGE);
    assertThat(storedState().startsWith(Bytes.utf8("\6\0050.6.0"))).isTrue();
    try (DiskView view = disk.openView()) {
      assertThat(view.get(SystemTable.META, MetaRows.STATE))
          .contains(LmdbDisk.meta(2, -1).encode(false, false));
    }
  }

  @Test
  void keepsItsLayout() {
    disk.splitValues(new ValuePieces.Rule(0, 0));
    harness.write(new KvOp.Put(KEY, Bytes.utf8("123456789"), 0, false, false, false));
    harness.flush();
    Bytes row = stored(lmdb().revs(), new LmdbKeys().ofRevision(FIRST));
    assertThat(HexFormat.of().formatHex(row.toArray(), 0, row.size() - Integer.BYTES))
        .isEqualTo("18" + "020002010000" + "016b" + "09" + "e3069283");
    byte[] key = HexFormat.of().parseHex("7f" + "0000000000000002" + "00000000" + "00000000");
    assertThat(stored(lmdb().systemTables(), ByteBuffer.allocateDirect(key.length).put(key).flip()))
        .isEqualTo(Bytes.utf8("123456789"));
  }

  private void assertNoticed(BiConsumer<Txn<ByteBuffer>, ByteBuffer> damage, String message) {
    put(KEY, LARGE);
    lmdb().write(txn -> damage.accept(txn, new LmdbKeys().ofPiece(FIRST, 0)));
    assertThatThrownBy(() -> value(KEY))
        .isInstanceOf(CorruptStoreException.class)
        .hasMessageContaining(message);
  }

  @Test
  void noticesADamagedPiece() {
    assertNoticed((txn, key) -> Tampering.flip(lmdb().systemTables(), txn, key), "are damaged");
  }

  @Test
  void noticesAMissingPiece() {
    assertNoticed((txn, key) -> lmdb().systemTables().delete(txn, key), "bytes, not 100000");
  }
}
