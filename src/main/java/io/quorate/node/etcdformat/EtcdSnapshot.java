package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.BoltException;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A snapshot file of etcd 3.5, 3.6 or 3.7, as the source of a member's store.
 *
 * @param path the file
 * @param skipHashCheck whether to accept a file with a missing or wrong hash
 */
public record EtcdSnapshot(Path path, boolean skipHashCheck) implements StoreSource {
  @Override
  public Opened open(Progress progress) throws IOException {
    SnapshotFile file = SnapshotFile.open(path);
    try {
      file.checkHasDigest(skipHashCheck);
      BoltFile store = BoltFile.open(path, file.storeBytes());
      return new OpenSnapshot(path, file, store, !skipHashCheck);
    } catch (BoltException e) {
      file.close();
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** The digest is verified before anything is written. */
  private record OpenSnapshot(Path path, SnapshotFile file, BoltFile store, boolean checked)
      implements Opened {
    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      long bytes = file.storeBytes();
      try {
        BackendImport.checkSpace(
            store, 0, dir, Volume.of(dir), read -> progress.copied(read, bytes));
        Bytes digest = file.digest(checked, read -> progress.copied(read, 2 * bytes));
        BackendImport.writeSnapshot(store, dir, read -> progress.copied(bytes + read, 2 * bytes));
        return digest;
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw new BadSnapshotException("cannot import " + path + ": " + e.getMessage());
      }
    }

    @Override
    public Pages pages() {
      return Pages.BUILT;
    }

    @Override
    public void close() throws IOException {
      store.close();
      file.close();
    }
  }
}
