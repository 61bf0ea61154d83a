package io.quorate.storage.lmdb;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.mvcc.value.Value;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressedRowsTest extends LmdbFixture {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Revision FIRST = new Revision(2, 0);

  /** Shrinks to about half. */
  private static Value compressed(int bytes) {
    byte[] value = Arrays.copyOf(new SeededRandom(bytes).nextBytes(bytes / 2), bytes);
    return Value.of(Bytes.wrap(value)).compressed();
  }

  private static Value damaged() {
    byte[] stored = compressed(2_000).stored().toArray();
    stored[stored.length / 2] ^= 1;
    return Value.ofStored(Bytes.wrap(stored), true);
  }

  private void put(Bytes key, Value value) {
    harness.write(new KvOp.Put(key, value, 0, false, false, false));
    harness.flush();
  }

  private int stateVersion() {
    try (DiskView view = disk.openView()) {
      return view.get(SystemTable.META, MetaRows.STATE).orElseThrow().at(0);
    }
  }

  @ParameterizedTest
  @CsvSource({"1025,false", "10000,false", "10000,true", "1500000,false", "1500000,true"})
  void allSizesAreThoseOfThePlainValue(int bytes, boolean inPieces) {
    disk.splitValues(inPieces ? new ValuePieces.Rule(100, 0) : ValuePieces.Rule.NEVER);
    Value value = compressed(bytes);
    put(KEY, value);
    assertThat(disk.bytes()).isEqualTo(RevisionRow.countedBytes(1, bytes));
    for (Runnable step : List.<Runnable>of(disk::reopen, disk::defragment)) {
      step.run();
      try (DiskView view = disk.openView();
          DiskView.RevisionCursor rows = view.revisions(0);
          DiskView.KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
        assertThat(requireNonNull(view.newest(KEY)).kv().value().stored())
            .isEqualTo(value.stored());
        assertThat(requireNonNull(view.sizeOf(FIRST)).valueBytes()).isEqualTo(bytes);
        assertThat(view.storedValueStartsWith(FIRST, value.stored().slice(0, 8))).isFalse();
        assertThat(requireNonNull(rows.nextHead()).valueBytes()).isEqualTo(bytes);
        int encoded = rows.row().kv().encodeInPieces().stream().mapToInt(Bytes::size).sum();
        assertThat(rows.encodedBytesMax()).isBetween(encoded, encoded + 30);
        assertThat(keys.next()).isTrue();
        assertThat(keys.sized().valueBytes()).isEqualTo(bytes);
      }
    }
  }

  @Test
  void earlierReleasesRefuseTheStoreFromItsFirstCompressedValueOn() {
    put(KEY, Value.of(compressed(2_000).bytes()));
    assertThat(stateVersion()).isEqualTo(5);
    put(KEY, compressed(2_000));
    assertThat(stateVersion()).isEqualTo(7);
    disk.defragment();
    disk.reopen();
    put(Bytes.utf8("other"), Value.EMPTY);
    assertThat(stateVersion()).isEqualTo(7);
  }

  @Test
  void sortsAndComparesPlainValues() {
    put(KEY, Value.of(Bytes.utf8("b".repeat(2_000))).compressed());
    put(Bytes.utf8("l"), Value.of(Bytes.utf8("a")));
    put(Bytes.utf8("m"), Value.of(Bytes.utf8("c".repeat(1_500))).compressed());
    KeyRange all = new KeyRange(KEY, null);
    KvOp.Sort sort = new KvOp.Sort(KvOp.SortOrder.ASCEND, KvOp.SortTarget.VALUE);
    assertThat(
            harness
                .range(new KvOp.Range(all, 0, 0, sort, false, false, KvOp.RevisionBounds.NONE))
                .kvs())
        .extracting(kv -> kv.key().utf8())
        .containsExactly("l", "k", "m");
    KvOp.Compare compare =
        new KvOp.Compare(all, KvOp.Target.VALUE, KvOp.Relation.GREATER, 0, Bytes.utf8("A"));
    assertThat(harness.read(new KvOp.Txn(List.of(compare), List.of(), List.of())).succeeded())
        .isTrue();
  }

  @Test
  void refusesAValueThatWasDamagedBeforeItIsApplied() {
    assertThatThrownBy(() -> put(KEY, damaged())).hasMessageContaining("corrupt cluster");
  }

  @Test
  void aDamagedValueInARowWithAValidChecksumIsCorruption() {
    RevisionRow row = new RevisionRow(new MvccKeyValue(KEY, 2, 2, 1, damaged(), 0), 0, null);
    LmdbGeneration lmdb = disk.store().generation();
    lmdb.write(txn -> new LmdbWriter(lmdb).appendRevisions(txn, List.of(row)));
    try (DiskView view = disk.openView()) {
      assertThatThrownBy(() -> view.at(FIRST)).isInstanceOf(CorruptStoreException.class);
    }
  }
}
