package io.quorate.node.datadir;

import io.quorate.base.Bytes;
import io.quorate.node.integrity.StoreVerifier;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * A snapshot file of Quorate.
 *
 * @param path the file
 * @param skipHashCheck whether to accept a file with a missing or wrong hash
 * @param skipRowCheck whether to accept damaged rows. The hash does not show them: a member hashes
 *     its store as it is
 */
public record SnapshotSource(Path path, boolean skipHashCheck, boolean skipRowCheck)
    implements StoreSource {
  /** A file whose rows must be intact. */
  public SnapshotSource(Path path, boolean skipHashCheck) {
    this(path, skipHashCheck, false);
  }

  @Override
  public long knownBytes() throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      return file.storeBytes();
    }
  }

  @Override
  public Opened open(Progress progress) throws IOException {
    SnapshotFile file = SnapshotFile.open(path);
    try {
      file.checkRestorable(skipHashCheck);
      // Damaged pages can crash LMDB: so it comes after the hash, and before anything is written.
      long total = passes() * file.storeBytes();
      if (!skipHashCheck) {
        file.verify(bytes -> progress.copied(bytes, total));
      }
      if (!skipRowCheck && !skipHashCheck) {
        file.verifyRows(bytes -> progress.copied(file.storeBytes() + bytes, total));
      }
      return new OpenSnapshot(file);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Checks, as this source would be, a snapshot that the caller has written to {@link
   * LmdbStore#createFirst} of {@code dir}, which thus needs no room for a copy.
   *
   * @return the digest of the snapshot
   */
  public Bytes checkInPlace(Path dir, Progress progress) throws IOException {
    SnapshotSource own =
        new SnapshotSource(LmdbStore.createFirst(dir), skipHashCheck, skipRowCheck);
    try (SnapshotFile file = SnapshotFile.open(own.path)) {
      file.checkRestorable(skipHashCheck);
      long bytes = file.storeBytes();
      Bytes digest = file.digest(!skipHashCheck, read -> progress.copied(read, 2 * bytes));
      if (!skipRowCheck && !skipHashCheck) {
        file.verifyRows(read -> progress.copied(bytes + read, 2 * bytes));
      } else if (!skipRowCheck) {
        own.checkCopy(
            file, dir, percent -> progress.copied(bytes * (100 + percent) / 100, 2 * bytes));
      }
      return digest;
    }
  }

  /** How often the store is read: for its hash, for its rows, and for the copy. */
  private int passes() {
    return (skipHashCheck ? 0 : 1) + (skipRowCheck ? 0 : 1) + 1;
  }

  /** Checks a store that no hash vouches for, in a process that its pages may crash. */
  private void checkCopy(SnapshotFile file, Path store, LongConsumer percent) throws IOException {
    StoreVerifier.Damage damage =
        StoreVerifier.verifyCopy(store, InitialStore.MAP_BYTES, percent).orElse(null);
    try {
      if (damage == null || damage.kind() != StoreVerifier.Kind.CRASH) {
        // Refuses a file without the metadata of a store.
        file.read((meta, view) -> meta);
      }
      if (damage != null) {
        throw damage.kind() == StoreVerifier.Kind.ROWS
            ? BadSnapshotException.ofRows(damage.what())
            : new BadSnapshotException("snapshot " + path + " is damaged: " + damage.what());
      }
    } catch (BadSnapshotException e) {
      throw file.hasDigest()
          ? e
          : new BadSnapshotException(e.getMessage() + "; it may have been copied while it changed");
    }
  }

  private final class OpenSnapshot implements Opened {
    private final SnapshotFile file;

    OpenSnapshot(SnapshotFile file) {
      this.file = file;
    }

    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      Volume.of(dir).checkRoom(file.storeBytes());
      long total = passes() * file.storeBytes();
      long read = skipHashCheck ? 0 : total - file.storeBytes();
      Bytes digest =
          file.copyTo(dir, !skipHashCheck, bytes -> progress.copied(read + bytes, total));
      if (skipHashCheck && !skipRowCheck) {
        checkCopy(
            file,
            dir,
            percent -> progress.copied(file.storeBytes() * (100 + percent) / 100, total));
      }
      return digest;
    }

    @Override
    public Pages pages() {
      return skipRowCheck ? Pages.UNCHECKED : Pages.COPIED;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
