package io.quorate.offline;

import io.quorate.lmdb.LmdbStore;
import io.quorate.node.integrity.Quarantine;
import io.quorate.node.store.InitialStore;
import io.quorate.node.store.StoppedStore;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.DataDirLayout;
import io.quorate.server.datadir.DataDir;
import io.quorate.server.datadir.MemberIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The data directory of a stopped member, locked so that it does not start meanwhile. Not
 * thread-safe; blocks.
 */
public final class MemberFiles implements AutoCloseable {
  private final DataDir dir;

  private MemberFiles(DataDir dir) {
    this.dir = dir;
  }

  /**
   * Opens {@code root}.
   *
   * @throws ConfigException with one line if there is no member, or it is running
   */
  public static MemberFiles open(Path root) throws ConfigException {
    if (!DataDirLayout.isInitialized(root)) {
      DataDir.refuseEtcd(root);
      throw ConfigException.start(
          "stat "
              + root.resolve(DataDirLayout.MEMBER).resolve(DataDirLayout.IDENTITY)
              + ": no such file or directory");
    }
    return new MemberFiles(DataDir.open(root));
  }

  /** The member that the directory belongs to. */
  public DataDir.Owner owner() throws ConfigException {
    return dir.owner().orElseThrow();
  }

  /** The directory of the log. */
  public Path log() throws IOException, ConfigException {
    return dir.journal(Optional.empty());
  }

  /** The directory of the store. */
  public Path store() throws IOException {
    return dir.store();
  }

  /** The file of the store, which has the format of a snapshot without its digest. */
  public Path storeFile() throws IOException {
    return LmdbStore.file(dir.store());
  }

  /**
   * Opens the store with all that the member would have applied after a start: applies the log to
   * it.
   *
   * @throws ConfigException with one line if the log or the store is damaged
   */
  public StoppedStore openCaughtUp() throws ConfigException {
    try {
      if (Quarantine.isIn(dir.store())) {
        throw new IOException("the store is damaged, and waits for the snapshot of another member");
      }
      StoppedStore store = StoppedStore.open(dir.store());
      try {
        store.catchUp(log());
        return store;
      } catch (IOException | ConfigException | RuntimeException e) {
        store.close();
        throw e;
      }
    } catch (IOException e) {
      throw ConfigException.start(
          "cannot read data directory " + dir.root() + ": " + e.getMessage());
    }
  }

  /**
   * The sizes of the store.
   *
   * @param before before the defragmentation, in bytes
   * @param after after it
   */
  public record Defragmented(long before, long after) {}

  /** Copies the store into a file without free pages, which replaces it atomically. */
  public Defragmented defragment() throws IOException {
    try (LmdbStore store = new LmdbStore(dir.store(), InitialStore.MAP_BYTES)) {
      long before = store.fileBytes();
      store.finishDefragmentation(store.beginDefragmentation().run());
      return new Defragmented(before, store.fileBytes());
    } catch (RuntimeException e) {
      // LMDB reports a full disk and damaged pages like this.
      throw new IOException(e.getMessage(), e);
    }
  }

  /** The id of the member, as etcd prints it. */
  String memberId() throws ConfigException {
    return MemberIdentity.hex(owner().identity().memberId());
  }

  @Override
  public void close() {
    dir.close();
  }
}
