package io.quorate.tools.offline;

import io.quorate.base.Sha256;
import io.quorate.core.mvcc.DiskView;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.node.etcdformat.BackendExport;
import io.quorate.node.store.StoppedStore;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.SteadyOutput;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.OptionalLong;

/**
 * Writes a snapshot file that {@code etcdutl snapshot restore} takes, from a snapshot file in
 * either format or the data directory of a stopped member. It writes to a file with the suffix
 * {@code .part}, which gets its name at the end.
 */
public final class EtcdExport {
  private static final int WRITE_BYTES = 1 << 20;

  private interface Content {
    void read(byte[] part) throws IOException;
  }

  private final Path source;
  private final boolean skipHashCheck;
  private final Path file;
  private final StoreSource.Progress progress;

  /**
   * @param source the snapshot or data directory
   * @param skipHashCheck whether to accept a snapshot with a missing or wrong hash; every row is
   *     checked in any case
   * @param file the file to create
   * @param progress receives the progress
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
   * @throws DataDirException with the reason in one line; there is no new file then
   */
  public void run() throws DataDirException {
    if (Files.exists(file)) {
      throw new DataDirException(file + " already exists");
    }
    try {
      if (Files.exists(part()) && Files.exists(source) && Files.isSameFile(part(), source)) {
        throw new DataDirException(
            "the export is written to " + part() + " first, which is its source: rename one");
      }
      if (Files.isDirectory(source)) {
        exportMember();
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

  private void exportMember() throws IOException, DataDirException {
    Path scratch =
        Files.createTempDirectory(
            file.toAbsolutePath().resolveSibling(""), file.getFileName() + DurableFile.PART);
    try (MemberFiles member = MemberFiles.open(source);
        StoppedStore store = member.openWithWholeLog(scratch);
        DiskView disk = store.openView()) {
      write(disk, OptionalLong.of(member.owner().identity().clusterId()), 0);
    } finally {
      FileTrees.delete(scratch);
    }
  }

  private void exportSnapshot() throws IOException {
    try (SnapshotFile snapshot = SnapshotFile.open(source)) {
      snapshot.checkHasDigest(skipHashCheck);
      if (snapshot.isOfEtcd()) {
        new AnySnapshot(source, skipHashCheck).status(progress);
        try (DataInputStream in = new DataInputStream(Files.newInputStream(source))) {
          write(snapshot.storeBytes(), in::readFully, 2 * snapshot.storeBytes());
        }
        return;
      }
      snapshot.checkFormat();
      long bytes = snapshot.storeBytes();
      snapshot.digest(!skipHashCheck, read -> progress.copied(read, 2 * bytes));
      try (DiskView disk = snapshot.openView()) {
        write(disk, OptionalLong.empty(), bytes);
      }
    }
  }

  /**
   * @param checked how many bytes of the source were read before
   */
  private void write(DiskView disk, OptionalLong cluster, long checked) throws IOException {
    try (BackendExport export = new BackendExport(disk, cluster, heapBytes -> {})) {
      while (!export.prepare()) {
        // Only a member pauses between the steps.
      }
      write(export.remaining(), export::read, checked);
    }
  }

  private void write(long bytes, Content content, long checked) throws IOException {
    Path part = part();
    Files.deleteIfExists(part);
    try (FileChannel to = DurableFile.createPrivate(part)) {
      MessageDigest digest = Sha256.create();
      SteadyOutput out = new SteadyOutput(to);
      for (long at = 0; at < bytes; at += WRITE_BYTES) {
        byte[] block = new byte[(int) Math.min(WRITE_BYTES, bytes - at)];
        content.read(block);
        digest.update(block);
        out.write(block);
        progress.copied(checked + at + block.length, checked + bytes);
      }
      out.write(digest.digest());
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
}
