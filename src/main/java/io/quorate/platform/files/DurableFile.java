package io.quorate.platform.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Atomic updates of small files: after a crash a file has either its old content or the new one.
 * The content is written to a temporary file, synced and renamed. Blocks. For one thread at a time
 * on each file.
 */
public final class DurableFile {
  /** The suffix of a temporary file. */
  public static final String PART = ".part";

  private DurableFile() {}

  /** Creates or replaces {@code file} with the content {@code bytes}, durably. */
  public static void replace(Path file, byte[] bytes) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + PART);
    try (FileChannel channel =
        FileChannel.open(
            part,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer left = ByteBuffer.wrap(bytes);
      while (left.hasRemaining()) {
        channel.write(left);
      }
      channel.force(true);
    }
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    syncName(file);
  }

  /** Opens a new file for writing, which only its owner can read. The caller syncs it. */
  public static FileChannel createPrivate(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  /** Deletes {@code file}, durably, if it exists. */
  public static void remove(Path file) throws IOException {
    Files.deleteIfExists(file);
    syncName(file);
  }

  /**
   * Syncs the directory of {@code file}, which may be a directory itself, so that its name is
   * durable.
   */
  public static void syncName(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
