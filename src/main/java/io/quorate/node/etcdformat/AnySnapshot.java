package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.node.datadir.SnapshotSource;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.BoltException;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.platform.files.Compression;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.storage.lmdb.SnapshotFile.SnapshotStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * A snapshot file in the format of etcd or of Quorate, as its content tells.
 *
 * @param path the file, which may be compressed with gzip or zip
 * @param skipHashCheck whether to accept a file with a missing or wrong hash
 * @param skipRowCheck whether to accept damaged rows; those of etcd have no checksums
 */
public record AnySnapshot(Path path, boolean skipHashCheck, boolean skipRowCheck)
    implements StoreSource {
  /** A file whose rows must be intact. */
  public AnySnapshot(Path path, boolean skipHashCheck) {
    this(path, skipHashCheck, false);
  }

  @Override
  public long knownBytes() throws IOException {
    return Compression.of(path).isPresent() ? 0 : plain(path).knownBytes();
  }

  @Override
  public Opened open(Progress progress) throws IOException {
    Compression compression = Compression.of(path).orElse(null);
    return compression == Compression.GZIP || compression == Compression.ZIP
        ? new CompressedSnapshot(this, compression)
        : plain(path).open(progress);
  }

  /** The source for the content, which {@code unpacked} holds. */
  StoreSource plain(Path unpacked) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(unpacked)) {
      return file.isOfEtcd()
          ? new EtcdSnapshot(unpacked, skipHashCheck)
          : new SnapshotSource(unpacked, skipHashCheck, skipRowCheck);
    }
  }

  /**
   * Verifies the digest, if there is one, and reads every row of a file that is not compressed.
   *
   * @throws BadSnapshotException if it is damaged, or no snapshot
   */
  public SnapshotStatus status(Progress progress) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      long bytes = file.storeBytes();
      if (!file.isOfEtcd()) {
        file.checkFormat();
      }
      file.digest(!skipHashCheck, read -> progress.copied(read, 2 * bytes));
      LongConsumer rows = read -> progress.copied(bytes + read, 2 * bytes);
      if (!file.isOfEtcd()) {
        return file.status(rows);
      }
      try (BoltFile store = BoltFile.open(path, bytes)) {
        return new BackendStatus(store).read(rows);
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw BadSnapshotException.ofRows(String.valueOf(e.getMessage()));
      }
    }
  }
}
