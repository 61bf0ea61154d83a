package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOps;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.StoreView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scans that need only the sizes of values, like the first pass of a list. */
class SizedScanTest {
  @TempDir Path dir;

  private static List<SizedPair> scan(StoreView view, long revision, boolean sizesOnly) {
    KeyRange all = KeyRange.prefix(Bytes.EMPTY);
    KvOp.Range range =
        new KvOp.Range(all, 0, 0, KvOp.Sort.NONE, false, false, KvOp.RevisionBounds.NONE);
    List<SizedPair> pairs = new ArrayList<>();
    RangeReader.Visitor visitor =
        new RangeReader.Visitor() {
          @Override
          public boolean visit(MvccKeyValue kv) {
            return visitSized(SizedPair.of(kv));
          }

          @Override
          public boolean needsOnlySize() {
            return sizesOnly;
          }

          @Override
          public boolean visitSized(SizedPair pair) {
            return pairs.add(new SizedPair(pair.kv().withoutValue(), pair.valueBytes()));
          }
        };
    RangeReader.scan(view, range, revision, Long.MAX_VALUE, false, visitor);
    return pairs;
  }

  @Test
  void theLengthOfARowTellsTheSizeOfItsValue() {
    RowCodec codec = new RowCodec();
    for (int around : new int[] {4, 1 << 7, 1 << 14, 1 << 21}) {
      for (int bytes = around - 4; bytes < around + 4; bytes++) {
        Bytes key = Bytes.utf8("k".repeat(1 + bytes % 200));
        Bytes value = Bytes.wrap(new byte[bytes]);
        var kv = new MvccKeyValue(key, 100, 1L << 40, 1 + bytes, value, -(bytes % 2));
        var row = new RevisionRow(kv, bytes, bytes % 3 == 0 ? null : new Revision(70_000, 200));
        int rowBytes =
            codec.encode(new LmdbKeys().ofRevision(row.revision()), row, true, true).remaining();
        assertThat(RowCodec.valueBytes(row.withoutValue(), rowBytes)).isEqualTo(bytes);
      }
    }
  }

  @Test
  void findsThePairsOfAWholeReadAtEveryRevision() {
    int[] sizes = {0, 1, 512, 513, 2_000, 16_383, 16_384};
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int i = 0; i < 60; i++) {
        String key = i % 13 == 0 ? "long".repeat(300) : "k" + i % 23;
        harness.write(KvOps.putOf(key, "v".repeat(sizes[i % sizes.length])));
        if (i % 9 == 0) {
          harness.write(KvOps.deleteOf("k" + i / 3));
        }
        if (i == 50) {
          harness.flush();
        }
      }
      for (long revision = harness.inView(StoreView::revision); revision > 0; revision--) {
        long at = revision;
        List<SizedPair> sized = harness.inView(view -> scan(view, at, true));
        assertThat(sized).isEqualTo(harness.inView(view -> scan(view, at, false)));
      }
    }
  }

  @Test
  void readsNoLargeValue() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(KvOps.putOf("k", "v".repeat(10_000)));
      harness.flush();
    }
    // Reading all of this row fails.
    Tampering.damageRevision(dir, Revision.firstOf(2));
    try (LmdbDisk disk = new LmdbDisk(dir);
        DiskView rows = disk.openView()) {
      var view = new StoreView(new KvStore(2, KvStore.NEVER_COMPACTED, 0).memtables(), rows);
      assertThat(scan(view, 2, true)).extracting(SizedPair::valueBytes).containsExactly(10_000);
      assertThatThrownBy(() -> scan(view, 2, false)).isInstanceOf(CorruptStoreException.class);
    }
  }
}
