package io.quorate.tools.utl.offline;

import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.EtcdSnapshot;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.backup.ScratchFolder;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot as a store of Quorate. One in etcd's format has no index of its keys, so it is
 * converted in a temporary folder, which closing deletes.
 */
record NativeFile(Path path, @Nullable ScratchFolder scratch) implements AutoCloseable {
  static NativeFile of(Path snapshot) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(snapshot)) {
      if (!file.isOfEtcd()) {
        return new NativeFile(snapshot, null);
      }
      return convert(new EtcdSnapshot(snapshot, !file.hasDigest()));
    }
  }

  private static NativeFile convert(StoreSource snapshot) throws IOException {
    String temp = System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir"));
    ScratchFolder scratch = new ScratchFolder(Path.of(temp));
    StoreSource.Progress silent = (bytes, total) -> {};
    try (StoreSource.Opened source = snapshot.open(silent)) {
      source.writeTo(scratch.store(), silent);
      return new NativeFile(LmdbStore.file(scratch.store()), scratch);
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  @Override
  public void close() {
    if (scratch != null) {
      scratch.close();
    }
  }
}
