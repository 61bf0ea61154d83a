package io.quorate.tools.offline;

import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;

/** Computes HashKV from a file. */
public final class StoreHash {
  private StoreHash() {}

  /**
   * The hash that a member with the store or snapshot in {@code path} reports. Blocks.
   *
   * @param revision the last revision to hash; 0 for the newest one
   * @throws io.quorate.base.EtcdException if the revision is compacted, or in the future
   * @throws io.quorate.storage.lmdb.BadSnapshotException if the file is corrupt or not one of
   *     Quorate
   */
  public static KeyValueHash of(Path path, long revision) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      file.checkFormat();
      return file.read((state, disk) -> {
        KvStore memory = new KvStore(state.revision(), state.compacted(), 0);
        StoreView view = new StoreView(memory.memtables(), disk);
        RangeReader.check(view, revision);
        long last = revision == 0 ? state.revision() : revision;
        return KeyValueHash.of(view, state.compacted(), last);
      });
    }
  }
}
