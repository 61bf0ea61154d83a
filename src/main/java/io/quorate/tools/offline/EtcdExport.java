package io.quorate.tools.offline;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.BackendExport;
import io.quorate.node.etcdformat.bbolt.BoltWriter;
import io.quorate.node.store.StoppedStore;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Consumer;

/**
 * Writes a snapshot file that {@code etcdutl snapshot restore} takes, from a snapshot file of
 * Quorate or the data directory of a stopped member. It writes to a file with the suffix {@code
 * .part}, which gets its name at the end.
 */
public final class EtcdExport {
  private final Path source;
  private final boolean skipHashCheck;
  private final Path file;
  private final StoreSource.Progress progress;

  /**
   * @param source the snapshot or data directory
   * @param skipHashCheck whether to accept a snapshot with a missing or wrong hash; every row is
   *     checked in any case
   * @param file the file to create
   * @param progress receives the progress; its total is 0 for a data directory
   */
  public EtcdExport(Path source, boolean skipHashCheck, Path file, StoreSource.Progress progress) {
    this.source = source;
    this.skipHashCheck = skipHashCheck;
    this.file = file;
    this.progress = progress;
  }

  /**
   * Writes the file. Blocks.
   *
   * @param warnings receives lines for the user
   * @throws DataDirException with the reason in one line; there is no new file then
   */
  public void run(Consumer<String> warnings) throws DataDirException {
    if (Files.exists(file)) {
      throw new DataDirException(file + " already exists");
    }
    try {
      if (Files.exists(part()) && Files.exists(source) && Files.isSameFile(part(), source)) {
        throw new DataDirException(
            "the export is written to " + part() + " first, which is its source: rename one");
      }
      if (Files.isDirectory(source)) {
        exportMember(warnings);
      } else {
        exportSnapshot();
      }
    } catch (BadSnapshotException e) {
      throw new DataDirException(e.getMessage());
    } catch (CorruptStoreException e) {
      throw new DataDirException("the store in " + source + " is damaged: " + e.getMessage());
    } catch (IOException e) {
      throw new DataDirException("cannot write " + file + ": " + FileErrors.reason(e));
    }
  }

  private void exportMember(Consumer<String> warnings) throws IOException, DataDirException {
    try (MemberFiles member = MemberFiles.open(source);
        StoppedStore store = member.openCaughtUp(warnings);
        DiskView disk = store.openView()) {
      write(disk, 0);
    }
  }

  private void exportSnapshot() throws IOException {
    try (SnapshotFile snapshot = SnapshotFile.open(source)) {
      snapshot.checkRestorable(skipHashCheck);
      long bytes = snapshot.storeBytes();
      snapshot.digest(!skipHashCheck, read -> progress.copied(read, 2 * bytes));
      try (DiskView disk = snapshot.openView()) {
        write(disk, bytes);
      }
    }
  }

  /**
   * @param checked how many bytes of the source were read before, and will be again
   */
  private void write(DiskView disk, long checked) throws IOException {
    Path part = part();
    Files.deleteIfExists(part);
    try (FileChannel to = DurableFile.createPrivate(part)) {
      new BackendExport(
              disk, new BoltWriter(to), written -> progress.copied(checked + written, 2 * checked))
          .run();
      append(to, digest(part));
      to.force(true);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      DurableFile.syncName(file);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private Path part() {
    return file.resolveSibling(file.getFileName() + DurableFile.PART);
  }

  /** Reads the file again: its first pages were written last. */
  private static Bytes digest(Path part) throws IOException {
    try (SnapshotFile whole = SnapshotFile.open(part)) {
      return whole.digest(false, bytes -> {});
    }
  }

  private static void append(FileChannel to, Bytes digest) throws IOException {
    ByteBuffer left = ByteBuffer.wrap(digest.unsafeArray());
    to.position(to.size());
    while (left.hasRemaining()) {
      to.write(left);
    }
  }
}
