package io.quorate.node.etcdformat;

import io.quorate.base.Bytes;
import io.quorate.node.datadir.StoreSource;
import io.quorate.platform.files.Compression;
import io.quorate.platform.files.UnnamedFile;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.BadSnapshotException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * A snapshot in a file of gzip, or as the only file of a zip archive, as k3s writes it. Its pages
 * are read in any order, so it is unpacked first: into the new store's directory, which only the
 * owner can read, and which a failure removes. The digest is that of the unpacked file.
 */
final class CompressedSnapshot implements StoreSource.Opened {
  private static final String UNPACKED = "unpacked.db";
  private static final int BUFFER_BYTES = 1 << 16;

  private final AnySnapshot snapshot;
  private final Compression compression;
  private StoreSource.Pages pages = StoreSource.Pages.COPIED;

  /** The content of {@code snapshot}, whose {@code compression} is {@code GZIP} or {@code ZIP}. */
  CompressedSnapshot(AnySnapshot snapshot, Compression compression) {
    this.snapshot = snapshot;
    this.compression = compression;
  }

  @Override
  public Bytes writeTo(Path dir, StoreSource.Progress progress) throws IOException {
    Path unpacked = dir.resolve(UNPACKED);
    Optional<UnnamedFile> unnamed = UnnamedFile.behindLink(unpacked);
    try {
      unpack(unpacked, progress);
      try (StoreSource.Opened plain = snapshot.plain(unpacked).open(progress)) {
        pages = plain.pages();
        return plain.writeTo(dir, progress);
      }
    } catch (ZipException | EOFException e) {
      throw new BadSnapshotException("cannot unpack " + snapshot.path() + ": " + e.getMessage());
    } catch (BadSnapshotException e) {
      throw new BadSnapshotException(
          String.valueOf(e.getMessage())
              .replace("snapshot " + unpacked, unpacked.toString())
              .replace(unpacked.toString(), "the content of " + snapshot.path()));
    } finally {
      Files.deleteIfExists(unpacked);
      unnamed.ifPresent(UnnamedFile::close);
    }
  }

  @Override
  public StoreSource.Pages pages() {
    return pages;
  }

  private void unpack(Path to, StoreSource.Progress progress) throws IOException {
    if (compression == Compression.GZIP) {
      try (InputStream packed = Files.newInputStream(snapshot.path());
          InputStream in = new GZIPInputStream(packed, BUFFER_BYTES)) {
        // The format does not tell the size of a large content.
        copy(in, 0, to, progress);
      }
      return;
    }
    try (ZipFile archive = new ZipFile(snapshot.path().toFile())) {
      List<? extends ZipEntry> files =
          archive.stream().filter(entry -> !entry.isDirectory()).toList();
      if (files.size() != 1) {
        throw new ZipException("it holds " + files.size() + " files, not one snapshot");
      }
      copy(archive.getInputStream(files.get(0)), files.get(0).getSize(), to, progress);
    }
  }

  private static void copy(InputStream in, long total, Path to, StoreSource.Progress progress)
      throws IOException {
    Volume.of(to.resolveSibling("")).checkRoom(total);
    try (OutputStream out = Files.newOutputStream(to)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      long copied = 0;
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        out.write(buffer, 0, read);
        copied += read;
        progress.copied(copied, total);
      }
    }
  }

  @Override
  public void close() {
    // Nothing is open between calls.
  }
}
