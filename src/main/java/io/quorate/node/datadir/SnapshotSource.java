package io.quorate.node.datadir;

import io.quorate.base.Bytes;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;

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
  public Opened open(Progress progress) throws IOException {
    SnapshotFile file = SnapshotFile.open(path);
    try {
      file.checkRestorable(skipHashCheck);
      // Damaged pages can crash LMDB: so it comes after the hash, and before anything is written.
      if (!skipHashCheck) {
        file.verify(bytes -> progress.copied(bytes, 2 * file.storeBytes()));
      }
      if (!skipRowCheck) {
        file.verifyRows();
      }
      return new OpenSnapshot(file, !skipHashCheck);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private record OpenSnapshot(SnapshotFile file, boolean checked) implements Opened {
    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      long read = checked ? file.storeBytes() : 0;
      return file.copyTo(
          dir, checked, bytes -> progress.copied(read + bytes, read + file.storeBytes()));
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
