package io.quorate.core.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Members remove obsolete rows at different times. A restarted member may have removed them before
 * it applies the writes after the compaction again. The rows of all members are the same even so.
 */
class DelayedCompactionTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes OTHER = Bytes.utf8("other");

  private static KvOp.Put put(Bytes key) {
    return new KvOp.Put(key, Bytes.utf8("value"), 0, false, false, false);
  }

  private static KvOp.DeleteRange delete(Bytes key) {
    return new KvOp.DeleteRange(KeyRange.ofRequest(key, Bytes.EMPTY), false);
  }

  /** The rows after a key was deleted, the store compacted, and the key put again. */
  private static List<RevisionRow> rows(boolean removedBeforePut, boolean deletedAtCompaction) {
    MemoryDisk disk = new MemoryDisk();
    KvStoreHarness harness = new KvStoreHarness(disk);
    harness.write(put(KEY));
    harness.write(delete(KEY));
    if (!deletedAtCompaction) {
      harness.write(put(OTHER));
    }
    harness.compact(harness.store().revision());
    if (removedBeforePut) {
      harness.removeRows(Integer.MAX_VALUE);
    }
    harness.write(put(KEY));
    harness.flush();
    harness.removeRows(Integer.MAX_VALUE);
    return DiskRows.of(disk);
  }

  @Test
  void rowOfAKeyPutAgainIsTheSameWhetherItsTombstoneIsRemovedOrNot() {
    assertThat(rows(false, false)).isEqualTo(rows(true, false)).hasSize(2);
  }

  @Test
  void tombstoneAtTheCompactRevisionIsKeptByAllMembers() {
    List<RevisionRow> late = rows(false, true);
    assertThat(late).isEqualTo(rows(true, true)).hasSize(2);
    assertThat(late.get(1).previous()).isEqualTo(late.get(0).revision());
  }
}
