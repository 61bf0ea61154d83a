package io.quorate.server.datadir;

import io.quorate.base.Bytes;
import io.quorate.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A snapshot file of Quorate.
 *
 * @param path the file
 * @param skipHashCheck whether to accept a file with a missing or wrong hash; every row is checked
 *     then
 */
public record SnapshotSource(Path path, boolean skipHashCheck) implements StoreSource {
  @Override
  public Opened open(Progress progress) throws IOException {
    SnapshotFile file = SnapshotFile.open(path);
    try {
      file.checkRestorable(skipHashCheck);
      if (skipHashCheck) {
        file.status(bytes -> progress.copied(bytes, file.storeBytes()));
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
      return file.copyTo(dir, checked, bytes -> progress.copied(bytes, file.storeBytes()));
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
