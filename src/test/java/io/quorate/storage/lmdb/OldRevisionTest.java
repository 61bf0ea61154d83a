package io.quorate.storage.lmdb;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.StoreView;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of a key that has many later versions. */
class OldRevisionTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final int LAST = 21;

  /** The offset of the superseded main revision in a row with small numbers. */
  private static final int PREVIOUS_AT = 5;

  @TempDir Path dir;

  /** The key has the even revisions from 2 on, and another one the odd ones. */
  @BeforeEach
  void fill() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int revision = 2; revision <= LAST; revision++) {
        Bytes key = revision % 2 == 0 ? KEY : Bytes.utf8("other");
        harness.write(new KvOp.Put(key, Bytes.utf8("v" + revision), 0, false, false, false));
      }
      harness.flush();
    }
  }

  private Bytes valueAt(long revision) {
    try (LmdbDisk disk = new LmdbDisk(dir);
        DiskView rows = disk.openView()) {
      StoreView view =
          new StoreView(new KvStore(LAST, KvStore.NEVER_COMPACTED, 0).memtables(), rows);
      KvOp.Range range =
          new KvOp.Range(
              KeyRange.single(KEY),
              0,
              revision,
              KvOp.Sort.NONE,
              false,
              false,
              KvOp.RevisionBounds.NONE);
      return RangeReader.execute(view, range).kvs().get(0).value().bytes();
    }
  }

  private void link(long main, int previous) {
    Tampering.change(
        dir,
        (generation, txn) -> {
          ByteBuffer key = new LmdbKeys().ofRevision(Revision.firstOf(main));
          ByteBuffer row = generation.revs().get(txn, key);
          ByteBuffer copy = ByteBuffer.allocateDirect(row.remaining()).put(row).flip();
          generation.revs().put(txn, key, copy.put(PREVIOUS_AT, (byte) previous));
        });
  }

  @Test
  void readsNoValuesOfTheVersionsInBetween() {
    // Reading all of this row would fail.
    Tampering.damageRevision(dir, Revision.firstOf(10));
    assertThat(valueAt(3)).isEqualTo(Bytes.utf8("v2"));
    assertThatThrownBy(() -> valueAt(10)).isInstanceOf(CorruptStoreException.class);
  }

  /** The head of a large row is not verified when a range looks for shortcuts. */
  @Test
  void aShortcutDoesNotFollowADamagedLinkToAnEarlierVersion() {
    long target = LAST + 3;
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk, LAST);
      List.of("z", "z", "a", "z").forEach(key -> harness.write(putOf(key, "v".repeat(10_000))));
      IntStream.range(0, 50).forEach(_ -> harness.write(putOf("a", "")));
      harness.flush();
    }
    link(target + 1, LAST + 1);

    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KeyRange all = new KeyRange(Bytes.EMPTY, null);
      var range =
          new KvOp.Range(all, 0, target, KvOp.Sort.NONE, false, false, KvOp.RevisionBounds.NONE);
      assertThat(new KvStoreHarness(disk, target + 51).range(range).kvs())
          .extracting(MvccKeyValue::modRevision)
          .containsExactly(target, LAST - 1L, (long) LAST, LAST + 2L);
    }
  }

  @Test
  void findsADamagedLink() {
    for (int wrong : new int[] {0, 2, 7, 10, 14, 99}) {
      link(10, wrong);
      assertThatThrownBy(() -> valueAt(4))
          .as("a link to %d", wrong)
          .isInstanceOf(CorruptStoreException.class);
    }
  }
}
