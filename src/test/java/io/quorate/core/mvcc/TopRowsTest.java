package io.quorate.core.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TopRowsTest {
  private static RevisionRow row(long revision) {
    Bytes key = Bytes.ofLong(revision);
    return new RevisionRow(new MvccKeyValue(key, revision, revision, 1, key, 0), 0, null);
  }

  @Test
  void accountsOnlyForThePairsThatItHolds() {
    KvOp.Sort newestFirst = new KvOp.Sort(KvOp.SortOrder.DESCEND, KvOp.SortTarget.MOD);
    KeyRange all = new KeyRange(Bytes.EMPTY, null);
    AtomicLong held = new AtomicLong();
    TopRows best =
        new TopRows(
            new KvOp.Range(all, 2, 0, newestFirst, false, false, KvOp.RevisionBounds.NONE),
            held::addAndGet);
    for (long revision = 1; revision <= 100; revision++) {
      best.offer(row(revision));
    }
    assertThat(best.inOrder()).containsExactly(row(100), row(99));
    assertThat(held).hasValue(2 * row(1).kv().heapBytes());
  }
}
