package io.quorate.storage.lmdb;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;
import static io.quorate.core.mvcc.KvOps.txnOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskRows;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lmdbjava.Txn;

class CompactionTest extends LmdbFixture {
  private void put(String key) {
    harness.write(putOf(key, "v"));
  }

  private void delete(String key) {
    harness.write(deleteOf(key));
  }

  private void deleteAll(String from, String to) {
    KeyRange keys = new KeyRange(Bytes.utf8(from), Bytes.utf8(to));
    harness.write(new KvOp.DeleteRange(keys, false));
  }

  /** The rows on disk as {@code key@main.sub}, with a dash after a tombstone. */
  private List<String> rows() {
    return DiskRows.of(disk).stream()
        .map(row -> row.key() + "@" + row.main() + "." + row.sub() + (row.isTombstone() ? "-" : ""))
        .toList();
  }

  /** Takes steps until one has removed rows, and has left others. */
  private void removeOnce(int rowsMax) {
    harness.flush();
    for (int before = rows().size(); rows().size() == before; ) {
      assertThat(harness.removeRows(rowsMax)).isFalse();
    }
  }

  private long recountedBytes() {
    return DiskRows.of(disk).stream().mapToLong(RevisionRow::countedBytes).sum();
  }

  private boolean hasKey(String key) {
    try (DiskView view = disk.openView()) {
      return view.newest(Bytes.utf8(key)) != null;
    }
  }

  @Test
  void removesOnlyWhatNoReadCanReach() {
    put("a"); // 2
    put("a"); // 3
    delete("a"); // 4
    put("b"); // 5
    put("c"); // 6
    put("b"); // 7
    harness.compact(5);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).containsExactly("b@5.0", "c@6.0", "b@7.0");
    assertThat(hasKey("a")).isFalse();
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void keepsATombstoneAtTheCompactRevisionUntilTheNextCompaction() {
    put("a"); // 2
    delete("a"); // 3
    harness.compact(3);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).containsExactly("a@3.0-");
    put("b"); // 4
    harness.compact(4);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).containsExactly("b@4.0");
    assertThat(hasKey("a")).isFalse();
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void removesATombstoneOfTheLastCompactionThatWasOverwritten() {
    put("a"); // 2
    delete("a"); // 3
    harness.compact(3);
    harness.removeRows(100);
    put("a"); // 4
    put("b"); // 5
    harness.compact(5);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).containsExactly("a@4.0", "b@5.0");
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void keepsAKeyThatIsWrittenAgainAboveTheCompaction() {
    put("a"); // 2
    delete("a"); // 3
    put("b"); // 4
    put("a"); // 5
    harness.compact(4);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).containsExactly("b@4.0", "a@5.0");
    assertThat(hasKey("a")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, LmdbKeys.SHORT_BYTES_MAX + 1})
  void keepsAKeyThatATransactionDeletesAndPutsAgain(int keyBytes) {
    String key = "k".repeat(keyBytes);
    put(key); // 2
    harness.write(
        txnOf(new KvOp.DeleteRange(new KeyRange(Bytes.EMPTY, null), false), putOf(key, "new")));
    put("z"); // 4
    harness.compact(4);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(harness.range(KvOp.Range.of(KeyRange.single(Bytes.utf8(key)))).kvs())
        .extracting(kv -> kv.value().bytes().utf8())
        .containsExactly("new");
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void removesRowsInTheOrderOfTheirRevisions() {
    List.of("a", "b", "c", "d", "d", "c", "b", "a").forEach(this::put);
    harness.compact(9);
    List<String> removed = new ArrayList<>();
    for (boolean isFinished = false; !isFinished; ) {
      harness.flush();
      List<String> before = rows();
      isFinished = harness.removeRows(1);
      before.stream().filter(row -> !rows().contains(row)).forEach(removed::add);
    }
    assertThat(removed).containsExactly("a@2.0", "b@3.0", "c@4.0", "d@5.0");
  }

  /** The first crash comes at any point of a window; after it, the process survives one step. */
  @ParameterizedTest
  @ValueSource(ints = {1, 20, 40, 55, 70})
  void endsWithTheSameRowsIfItCrashesAfterEveryStep(int stepsBeforeCrash) {
    Random random = new Random(stepsBeforeCrash);
    for (int i = 0; i < 100; i++) {
      String key = "k" + random.nextInt(12);
      put(key);
      if (random.nextInt(4) == 0) {
        delete(key);
      }
    }
    put("last");
    long at = harness.store().revision();
    List<Object> answers = answersFrom(at);
    int live = harness.range(KvOp.Range.of(new KeyRange(Bytes.EMPTY, null))).kvs().size();
    harness.compact(at);
    for (int step = 1; !disk.compact(at, 3); step++) {
      if (step >= stepsBeforeCrash) {
        disk.reopen();
      }
      assertThat(step).isLessThan(150);
    }
    assertThat(rows()).hasSize(live);
    assertThat(answersFrom(at)).isEqualTo(answers);
    assertThat(IntStream.range(0, 12).filter(key -> hasKey("k" + key))).hasSize(live - 1);
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void aStepEndsWithinALargeRevision() {
    for (int i = 0; i < 10; i++) {
      put("k" + i);
    }
    deleteAll("k", "l");
    harness.compact(harness.store().revision());
    removeOnce(3);
    assertThat(rows()).hasSize(17);
  }

  @Test
  void aStepIsNotFullOfRowsThatStay() {
    for (int i = 0; i < 30; i++) {
      put("new" + i);
    }
    put("new0");
    long at = harness.store().revision();
    harness.compact(at);
    assertThat(disk.compact(at, 2)).isTrue();
    assertThat(rows()).hasSize(30);
  }

  @Test
  void aStepEndsAfterFewLargeRows() {
    String large = "v".repeat((int) Compactor.STEP_BYTES_MAX / 4);
    for (int i = 0; i < 6; i++) {
      harness.write(putOf("large" + i, large));
    }
    harness.compact(harness.store().revision());
    assertThat(harness.removeRows(100)).as("read only the heads").isTrue();

    for (int i = 0; i < 6; i++) {
      put("large" + i);
    }
    harness.compact(harness.store().revision());
    removeOnce(100);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).hasSize(6);
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void removesNothingForTheWritesAfterItsScanLimit() {
    List.of("a", "a", "a", "a").forEach(this::put);
    harness.compact(5);
    harness.flush();
    // A resumed compaction removes at once what it has found.
    disk.reopen();
    assertThat(disk.store().compact(5, 3, 100).finished()).isFalse();
    assertThat(disk.store().canCompactBefore(3)).isFalse();
    assertThat(rows()).containsExactly("a@3.0", "a@4.0", "a@5.0");
    assertThat(disk.store().compact(5, 5, 100).finished()).isTrue();
    assertThat(rows()).containsExactly("a@5.0");
  }

  @Test
  void noDamageToTheHeadOfALargeRowRemovesALiveRow() {
    String large = "v".repeat(100_000);
    List.of("a", "b", "c", "a").forEach(key -> harness.write(putOf(key, large)));
    harness.compact(5);
    harness.flush();
    LmdbGeneration generation = disk.store().generation();
    ByteBuffer key = new LmdbKeys().ofRevision(new Revision(5, 0));
    int refused = 0;
    for (int bit = 0; bit < 12 * Byte.SIZE; bit++) {
      int at = bit;
      Runnable flip =
          () ->
              generation.write(txn -> {
                ByteBuffer good = Objects.requireNonNull(generation.revs().get(txn, key));
                ByteBuffer bad = ByteBuffer.allocateDirect(good.remaining()).put(good).flip();
                bad.put(at / 8, (byte) (bad.get(at / 8) ^ 1 << at % 8));
                generation.revs().put(txn, key, bad);
              });
      flip.run();
      try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
        new Compactor(CompactionProgress.NONE, false)
            .next(generation, 5, 5, 100)
            .orElseThrow()
            .write(new LmdbWriter(generation), txn);
        assertThat(generation.revs().stat(txn).entries).as("bit %d", bit).isEqualTo(3);
        assertThat(generation.revs().get(txn, new LmdbKeys().ofRevision(new Revision(2, 0))))
            .isNull();
      } catch (CorruptStoreException noticed) {
        refused++;
      }
      flip.run();
    }
    assertThat(refused)
        .as("all but changes of the create revision and the version")
        .isBetween(60, 95);
  }

  @Test
  void goesOnAfterACrashBetweenSlices() {
    for (int i = 0; i < 20; i++) {
      put("a");
      delete("a");
      put("b");
    }
    long at = harness.store().revision();
    harness.compact(at);
    int slices = 0;
    while (!disk.compact(at, 7)) {
      disk.reopen();
      assertThat(disk.store().meta().compacted()).isEqualTo(at);
      assertThat(disk.store().compactionProgress().finished()).isLessThan(at);
      assertThat(disk.bytes()).isEqualTo(recountedBytes());
      assertThat(++slices).isLessThan(50);
    }
    assertThat(slices).isGreaterThan(3);
    assertThat(rows()).containsExactly("b@" + at + ".0");
    assertThat(disk.store().compactionProgress().finished()).isEqualTo(at);
  }

  @Test
  void missesNothingWhenTheNextCompactionComesBeforeTheLastIsDone() {
    put("a"); // 2
    put("b"); // 3
    put("c"); // 4
    deleteAll("a", "z"); // 5
    harness.compact(5);
    // A wrong implementation ends behind the first two tombstones, which this compaction must keep.
    assertThat(harness.removeRows(2)).isFalse();
    put("d"); // 6
    put("b"); // 7
    harness.compact(7);
    while (!harness.removeRows(2)) {
      assertThat(rows()).isNotEmpty();
    }
    assertThat(rows()).containsExactly("d@6.0", "b@7.0");
    assertThat(hasKey("a")).isFalse();
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void readsAllThatIsLeftAtEveryStepOfACompaction() {
    for (int i = 0; i < 8; i++) {
      put("a");
      put("b" + i);
      delete("b" + (i - 1));
    }
    long at = harness.store().revision() - 4;
    List<Object> before = answersFrom(at);
    harness.compact(at);
    boolean all;
    do {
      all = harness.removeRows(1);
      assertThat(answersFrom(at)).isEqualTo(before);
    } while (!all);
  }

  private List<Object> answersFrom(long at) {
    List<Object> answers = new ArrayList<>();
    for (long revision = at; revision <= harness.store().revision(); revision++) {
      KvOp.Range now = KvOp.Range.of(new KeyRange(Bytes.EMPTY, null));
      answers.add(
          harness.range(
              new KvOp.Range(now.keys(), 0, revision, now.sort(), false, false, now.bounds())));
    }
    return answers;
  }

  @Test
  void doesNothingWhenItIsRepeated() {
    put("a");
    put("a");
    harness.compact(3);
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(harness.removeRows(100)).isTrue();
    assertThat(rows()).containsExactly("a@3.0");
    assertThat(disk.bytes()).isEqualTo(recountedBytes());
  }

  @Test
  void refusesToRunAheadOfItsCheckpoint() {
    put("a");
    harness.flush();
    assertThatThrownBy(() -> disk.compact(2, 10)).isInstanceOf(IllegalStateException.class);
  }
}
