package io.quorate.node.store;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.value.Value;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.MetaRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredHistoryTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void compressesChangesIfTheClusterOfTheBaseDid(boolean compresses, @TempDir Path dir)
      throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      disk.store().allowCompression(() -> compresses);
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("small", "v"));
      harness.flush();
    }
    Bytes key = Bytes.utf8("large");
    Bytes plain = Bytes.utf8("v".repeat(10_000));
    try (RestoredHistory history = new RestoredHistory(dir)) {
      history.write(List.of(new MvccKeyValue(key, 3, 3, 1, plain, 0)));
      history.checkpoint();
    }
    try (LmdbDisk disk = new LmdbDisk(dir);
        DiskView view = disk.openView()) {
      Value stored = view.newest(key).kv().value();
      assertThat(stored.bytes()).isEqualTo(plain);
      assertThat(stored.isCompressed()).isEqualTo(compresses);
      assertThat(MetaRows.allowCompression(view)).isEqualTo(compresses);
    }
  }
}
