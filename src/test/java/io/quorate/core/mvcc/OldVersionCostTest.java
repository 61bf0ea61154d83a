package io.quorate.core.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How many rows the first read at an old revision passes. */
class OldVersionCostTest {
  private final KvStoreHarness harness = new KvStoreHarness(new MemoryDisk());
  private long revision = KvStore.FIRST_REVISION;

  private void put(String key) {
    harness.write(KvOps.putOf(key, "v" + ++revision));
  }

  private static KvOp.Range range(String prefix, long at) {
    KeyRange keys = KeyRange.prefix(Bytes.utf8(prefix));
    return new KvOp.Range(keys, 0, at, KvOp.Sort.NONE, false, false, KvOp.RevisionBounds.NONE);
  }

  /** Reads {@code prefix} at the revision {@code at}, whose write is the newest one there. */
  private int rowsPassed(String prefix, long at, int keys) {
    return harness.inView(view -> {
      List<MvccKeyValue> kvs = RangeReader.execute(view, range(prefix, at)).kvs();
      assertThat(kvs).hasSize(keys).allMatch(kv -> kv.modRevision() > at - keys);
      assertThat(kvs).allMatch(kv -> kv.modRevision() <= at);
      return view.passedRows();
    });
  }

  @Test
  void aKeyThatIsWrittenAllTheTime() {
    for (int i = 0; i < 10_000; i++) {
      put("hot");
      put("other" + i % 7);
    }
    harness.flush();
    assertThat(rowsPassed("hot", 2, 1)).isLessThan(500);
    assertThat(rowsPassed("hot", 10_000, 1)).isLessThan(500);
  }

  @Test
  void aKeyWithALaterBurstOfWrites() {
    put("hot");
    for (int i = 0; i < 20_000; i++) {
      put(i < 10_000 ? "other" + i : "hot");
    }
    harness.flush();
    assertThat(rowsPassed("hot", 2, 1)).isLessThan(500);
  }

  @Test
  void aRangeOfKeysThatAreWrittenInTurn() {
    for (int i = 0; i < 200 * 100; i++) {
      put("node" + i % 200);
    }
    harness.flush();
    assertThat(rowsPassed("node", 201, 200)).isLessThan(700);
  }

  @Test
  void aSearchInVainCostsNoMoreThanTheWalk() {
    put("hot");
    for (int i = 0; i < 40_000; i++) {
      put(i >= 10_000 && i % 50 == 0 ? "hot" : "other" + i);
    }
    assertThat(rowsPassed("hot", 2, 1)).isLessThan(2 * 600);
  }

  @Test
  void shortcutsLeadToTheSameVersionsAsTheWalk() {
    Random random = new Random(1);
    TreeMap<Bytes, Long> live = new TreeMap<>();
    TreeMap<Long, List<Long>> expected = new TreeMap<>();
    for (int i = 0; i < 12_000; i++) {
      String key = "k" + (random.nextInt(20) == 0 ? random.nextInt(9) : i / 1_500);
      if (random.nextInt(5) == 0 && live.remove(Bytes.utf8(key)) != null) {
        harness.write(KvOps.deleteOf(key));
        revision++;
      } else {
        harness.write(KvOps.txnOf(KvOps.putOf("other", ""), KvOps.putOf(key, "")));
        live.put(Bytes.utf8(key), ++revision);
      }
      if (i % 37 == 0) {
        expected.put(revision, new ArrayList<>(live.values()));
      }
      if (i == 8_000) {
        harness.flush();
      }
    }
    expected.forEach((at, revisions) ->
        assertThat(harness.range(range("k", at)).kvs())
            .extracting(MvccKeyValue::modRevision)
            .isEqualTo(revisions));
  }

  @Test
  void aCountFollowsNoLinksOfKeysThatStillExist() {
    for (int i = 0; i < 4 * 1_000; i++) {
      put("pod" + i % 1_000);
      if (i == 3_500) {
        harness.flush();
      }
    }
    put("pod-new");
    KeyRange pods = KeyRange.prefix(Bytes.utf8("pod"));
    var count =
        new KvOp.Range(pods, 0, 1_001, KvOp.Sort.NONE, false, true, KvOp.RevisionBounds.NONE);
    int passed =
        harness.inView(view -> {
          assertThat(RangeReader.execute(view, count).count()).isEqualTo(1_000);
          return view.passedRows();
        });
    assertThat(passed).isLessThan(1_010);
  }
}
