package io.quorate.node.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.server.ReleasedData;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildTest {
  private static final String DROPPED = "app/short";

  private static boolean hasKeyAfterStart(Path store) throws IOException {
    try (LmdbDisk disk = new LmdbDisk(store)) {
      Rebuild.runIfDue(store, store.resolveSibling("journal"), disk.store());
      try (DiskView view = disk.openView()) {
        return view.newest(Bytes.utf8(DROPPED)) != null;
      }
    }
  }

  @Test
  void onlyTheFirstStartAndARequestedOneReadTheRevisions(@TempDir Path dir) throws IOException {
    ReleasedData.BEFF47E1.unzip("dropped.zip", dir);
    Path store = dir.resolve("member/store");
    assertThat(hasKeyAfterStart(store)).isTrue();
    Tampering.removeKey(store, DROPPED);
    assertThat(hasKeyAfterStart(store)).isFalse();
    Rebuild.request(store);
    assertThat(hasKeyAfterStart(store)).isTrue();
    assertThat(store.resolve("rebuild")).doesNotExist();
  }
}
