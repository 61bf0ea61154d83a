package io.quorate.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.storage.lmdb.LmdbDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HarvestTest {
  private static final long LAST = 5;

  private static KvOp put(String key) {
    return new KvOp.Put(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 1 << 20})
  void aKeyThatOneRevisionPutsAndDeletesCountsAsDeleted(long stepBytes, @TempDir Path dir) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(put("a"));
      harness.write(put("b"));
      KvOp deleteB = new KvOp.DeleteRange(new KeyRange(Bytes.utf8("b"), null), false);
      harness.write(new KvOp.Txn(List.of(), List.of(put("a"), put("b"), deleteB), List.of()));
      harness.write(put("a"));
      harness.flush();

      List<String> found = new ArrayList<>();
      try (DiskView view = disk.openView()) {
        for (Revision from = Revision.firstOf(2); from.main() <= LAST; ) {
          Harvest step = Harvest.read(view, from, LAST, List.of(), stepBytes, row -> true);
          step.entries().forEach(entry -> found.add(describe(entry)));
          from = step.to();
        }
      }
      assertThat(found).containsExactlyInAnyOrder("a@4", "b@4 deleted", "a@5");
    }
  }

  private static String describe(Retired entry) {
    return (char) entry.key().at(0) + "@" + entry.until() + (entry.wasDeleted() ? " deleted" : "");
  }
}
