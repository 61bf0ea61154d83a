package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

class LongKeyTableTest {
  private static final int REST_BYTES = 544;
  private static final Bytes PREFIX = Bytes.utf8("/p".repeat(LongKeyTable.PREFIX_BYTES / 2));

  @TempDir Path dir;

  /** A key of one KiB; all of these have the same prefix in the table. */
  private static Bytes kilobyte(int number) {
    return PREFIX.concat(Bytes.utf8(String.format("%0" + REST_BYTES + "d", number)));
  }

  private static KvOp.Put putOf(Bytes key, String value) {
    return new KvOp.Put(key, Bytes.utf8(value), 0, false, false, false);
  }

  private static KvOp.Txn puts(List<Bytes> keys) {
    List<KvOp> ops = new ArrayList<>();
    keys.forEach(key -> ops.add(putOf(key, "v" + key.size())));
    return new KvOp.Txn(List.of(), ops, List.of());
  }

  private static KvOp.Range range(Bytes from, Bytes to, long limit) {
    KvOp.Range all = KvOp.Range.of(new KeyRange(from, to));
    return new KvOp.Range(all.keys(), limit, 0, all.sort(), false, false, all.bounds());
  }

  private static List<Bytes> keysOf(KvOpResult.Range range) {
    return range.kvs().stream().map(MvccKeyValue::key).toList();
  }

  @Test
  void servesKeysAroundTheLongestThatLmdbTakes() {
    List<Bytes> keys = new ArrayList<>();
    for (int size : new int[] {1, 479, 480, 481, 505, 506, 507, 508, 509, 510, 511, 512, 1 << 20}) {
      keys.add(Bytes.utf8("k".repeat(size)));
    }
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(puts(keys));
      harness.restart();
      for (int i = 0; i < keys.size(); i++) {
        Bytes key = keys.get(i);
        KvOpResult.Range one = harness.range(KvOp.Range.of(KeyRange.single(key)));
        assertThat(keysOf(one)).containsExactly(key);
        assertThat(one.kvs().get(0).value().bytes()).isEqualTo(Bytes.utf8("v" + key.size()));
        assertThat(keysOf(harness.range(range(key, null, 0))))
            .isEqualTo(keys.subList(i, keys.size()));
        assertThat(keysOf(harness.range(range(Bytes.EMPTY, key, 0)))).isEqualTo(keys.subList(0, i));
        Bytes above = KeyRange.single(key).to();
        assertThat(keysOf(harness.range(range(above, null, 2))))
            .isEqualTo(keys.subList(i + 1, Math.min(i + 3, keys.size())));
      }
    }
  }

  @Test
  @Tag("member")
  void keepsTenThousandKeysOfOneKibibyteInOrder() {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      keys.add(kilobyte(i));
    }
    List<Bytes> shuffled = new ArrayList<>(keys);
    Collections.shuffle(shuffled, new java.util.Random(1));
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int i = 0; i < shuffled.size(); i += 2500) {
        harness.write(puts(shuffled.subList(i, i + 2500)));
        harness.flush();
      }
      KvOp.Range all = range(Bytes.EMPTY, null, 0);
      assertThat(keysOf(harness.range(all))).isEqualTo(keys);
      assertThat(keysOf(harness.range(range(kilobyte(4321), kilobyte(4400), 0))))
          .isEqualTo(keys.subList(4321, 4400));
      Bytes shortOne = PREFIX.concat(Bytes.utf8("0"));
      harness.write(putOf(shortOne, "short"));
      harness.flush();
      assertThat(keysOf(harness.range(range(PREFIX, kilobyte(2), 0))))
          .containsExactly(shortOne, kilobyte(0), kilobyte(1));
    }
  }

  @Test
  void compactionRemovesDeletedKeys() {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      keys.add(kilobyte(i));
    }
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(puts(keys));
      harness.write(puts(keys.subList(50, 60)));
      harness.flush();
      assertThat(harness.range(KvOp.Range.of(KeyRange.single(kilobyte(55)))).kvs().get(0).version())
          .isEqualTo(2);
      harness.write(new KvOp.DeleteRange(new KeyRange(kilobyte(10), kilobyte(110)), false));
      harness.write(putOf(kilobyte(30), "again"));
      harness.flush();
      harness.compact(harness.store().revision());
      while (!harness.removeRows(50)) {
        assertThat(harness.range(range(kilobyte(0), null, 1)).count()).isEqualTo(21);
      }
      try (DiskView view = disk.openView()) {
        for (int i = 0; i < 120; i++) {
          boolean lives = i < 10 || i >= 110 || i == 30;
          assertThat(view.newest(kilobyte(i)) != null).as("key %d", i).isEqualTo(lives);
        }
      }
      harness.restart();
      assertThat(harness.range(range(Bytes.EMPTY, null, 0)).count()).isEqualTo(21);
    }
  }

  @Test
  void renumbersBucketsWhenNoOrdinalIsLeftBetweenTwo() {
    LmdbGeneration generation = new LmdbGeneration(dir, LmdbDisk.MAP_BYTES);
    TreeMap<Bytes, Long> expected = new TreeMap<>();
    long main = 2;
    try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
      // Each key is below all others but the first, so the same bucket splits every time.
      for (int i = 1500; i >= 0; i--) {
        Bytes key = kilobyte(i == 1500 ? 0 : i + 1);
        LongKeyTable.put(generation, txn, rowOf(key, main));
        expected.put(key, main++);
      }
      List<Long> ordinals = ordinals(generation, txn);
      // More splits than an ordinal has bits.
      assertThat(ordinals.size()).isGreaterThan(70);
      expected.forEach((key, at) ->
          assertThat(LongKeyTable.find(generation, txn, key).revision().main()).isEqualTo(at));
      assertThat(walk(generation, txn)).containsExactlyElementsOf(expected.keySet());
    }
    generation.release();
  }

  @Test
  void aHugeKeyHasABucketOfItsOwn() {
    LmdbGeneration generation = new LmdbGeneration(dir, LmdbDisk.MAP_BYTES);
    TreeSet<Bytes> keys = new TreeSet<>();
    try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
      for (int i = 0; i < 26; i++) {
        Bytes huge = Bytes.utf8("x".repeat(i < 20 ? 0 : 2 * LongKeyBucket.BYTES_MAX));
        keys.add(kilobyte(i).concat(huge));
        LongKeyTable.put(generation, txn, rowOf(keys.last(), 2 + i));
        try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
          while (cursor.next()) {
            assertThat(LongKeyBucket.decode(cursor.key(), cursor.val()))
                .matches(each ->
                    each.size() == 1
                        || LongKeyBucket.sizeOf(List.copyOf(each)) <= LongKeyBucket.BYTES_MAX);
          }
        }
      }
      assertThat(walk(generation, txn)).containsExactlyElementsOf(keys);
    }
    generation.release();
  }

  @Test
  void keysBesideAHugeOneDoNotWriteItAgain() {
    LmdbGeneration generation = new LmdbGeneration(dir, LmdbDisk.MAP_BYTES);
    Bytes huge = kilobyte(1).concat(Bytes.wrap(new byte[1 << 20]));
    List<Long> pages = new ArrayList<>();
    for (Bytes key : List.of(huge, kilobyte(2), kilobyte(0))) {
      try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
        LongKeyTable.put(generation, txn, rowOf(key, 2 + pages.size()));
        txn.commit();
      }
      pages.add(generation.env().info().lastPageNumber);
    }
    // The huge key takes 256 pages.
    assertThat(pages.get(2) - pages.get(0)).isLessThan(64);
    try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
      assertThat(walk(generation, txn)).containsExactly(kilobyte(0), huge, kilobyte(2));
    }
    generation.release();
  }

  @Test
  void holdsWhatASortedMapHoldsAfterPutsAndRemovals() {
    LmdbGeneration generation = new LmdbGeneration(dir, LmdbDisk.MAP_BYTES);
    SeededRandom random = new SeededRandom(5);
    TreeMap<Bytes, Long> expected = new TreeMap<>();
    try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
      for (long main = 2; main < 2500; main++) {
        int number = random.nextInt(250);
        Bytes key = number % 5 == 0 ? kilobyte(number).slice(0, 700) : kilobyte(number);
        Long there = expected.get(key);
        if (there != null && random.chance(450)) {
          // With another revision it must do nothing.
          LongKeyTable.remove(generation, txn, key, new Revision(there, 1));
          assertThat(LongKeyTable.find(generation, txn, key).revision().main()).isEqualTo(there);
          LongKeyTable.remove(generation, txn, key, Revision.firstOf(there));
          expected.remove(key);
          assertThat(LongKeyTable.find(generation, txn, key)).isNull();
        } else {
          LongKeyTable.put(generation, txn, rowOf(key, main));
          expected.put(key, main);
        }
      }
      assertThat(walk(generation, txn)).containsExactlyElementsOf(expected.keySet());
      expected.forEach((key, at) ->
          assertThat(LongKeyTable.find(generation, txn, key).revision().main()).isEqualTo(at));
      expected.forEach(
          (key, at) -> LongKeyTable.remove(generation, txn, key, Revision.firstOf(at)));
      assertThat(LongKeyTable.isEmpty(generation, txn)).isTrue();
    }
    generation.release();
  }

  private static RevisionRow rowOf(Bytes key, long main) {
    return new RevisionRow(new MvccKeyValue(key, main, main, 1, Bytes.EMPTY, 0), 0, null);
  }

  private static List<Bytes> walk(LmdbGeneration generation, Txn<ByteBuffer> txn) {
    List<Bytes> keys = new ArrayList<>();
    try (LongKeyCursor walk =
        new LongKeyCursor(
            generation.longKeys().openCursor(txn),
            Bytes.EMPTY,
            null,
            false,
            (key, revision, withValue) -> null)) {
      while (walk.next()) {
        keys.add(walk.key());
      }
    }
    return keys;
  }

  private static List<Long> ordinals(LmdbGeneration generation, Txn<ByteBuffer> txn) {
    List<Long> ordinals = new ArrayList<>();
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      while (cursor.next()) {
        ordinals.add(cursor.key().getLong(Integer.BYTES + LongKeyTable.PREFIX_BYTES));
      }
    }
    return ordinals;
  }
}
