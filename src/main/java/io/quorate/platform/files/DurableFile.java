package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Atomic updates of small files: after a crash a file has either its old content or the new one.
 * The content is written to a temporary file, synced and renamed. Blocks. For one thread at a time
 * on each file.
 */
public final class DurableFile {
  /** The suffix of a temporary file. */
  public static final String PART = ".part";

  private static final int RENAME_TRIES_MAX = OperatingSystem.WINDOWS.isCurrent() ? 40 : 1;
  private static final Duration RENAME_PAUSE = Duration.ofMillis(50);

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
    rename(part, file);
    syncName(file);
  }

  /** Opens a new file for writing, which only its owner can read. The caller syncs it. */
  public static FileChannel createPrivate(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        Permissions.privateFile(file));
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
    syncDirectory(file.toAbsolutePath().resolveSibling(""));
  }

  /**
   * Makes the names in {@code dir} durable. Does nothing on Windows, where Java cannot open a
   * directory.
   */
  public static void syncDirectory(Path dir) throws IOException {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return;
    }
    try (FileChannel channel = FileChannel.open(dir, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Renames atomically, and returns {@code to}, which may be an existing file but no directory. The
   * caller syncs the name. Windows refuses while the target or a file below {@code from} is open,
   * for example in a virus scanner, so there it tries for two seconds.
   */
  public static Path rename(Path from, Path to) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        return Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
      } catch (FileSystemException e) {
        if (tries == RENAME_TRIES_MAX || e instanceof NoSuchFileException) {
          throw e;
        }
        LockSupport.parkNanos(RENAME_PAUSE.toNanos());
      }
    }
  }
}
