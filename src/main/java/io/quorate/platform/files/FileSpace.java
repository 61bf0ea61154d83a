package io.quorate.platform.files;

import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.os.OperatingSystem;
import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Gives the space of large files back to the file system, a part at a time. A file system frees all
 * blocks of a deleted file in one transaction of its journal. Every fsync of another file waits for
 * that: 0.1 s for 600 MB on ext4.
 */
public final class FileSpace {
  private static final Logger LOG = FieldLogger.of(FileSpace.class);

  /** How much is freed at once, in bytes. */
  private static final long PART_BYTES = 16L << 20;

  /**
   * How many times as long as a part the pause after it is. With four times, a disk that is told of
   * free blocks (the mount option {@code discard}) still delays other programs by 0.2 s.
   */
  private static final int PAUSE_FACTOR = 20;

  /** How long an idle thread stays. */
  private static final Duration IDLE_MAX = Duration.ofSeconds(1);

  /** Frees one file at a time. */
  private static final ThreadPoolExecutor THREAD =
      Daemons.pool("quorate-file-space", 1, IDLE_MAX, new LinkedBlockingQueue<>());

  private FileSpace() {}

  /** Deletes {@code file}, which nobody has mapped, and frees its space in the background. */
  public static void delete(Path file) throws IOException {
    unlink(file).ifPresent(FileSpace::free);
  }

  /**
   * Deletes {@code file}, and returns it for {@link #free}, which its last user calls. Empty if it
   * is a link, since its content then belongs to another name as well, and on Windows, where an
   * open file may keep its name.
   */
  public static Optional<FileChannel> unlink(Path file) throws IOException {
    if (OperatingSystem.WINDOWS.isCurrent() || hasOtherName(file)) {
      Files.delete(file);
      return Optional.empty();
    }
    FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE);
    try {
      Files.delete(file);
      return Optional.of(open);
    } catch (IOException e) {
      open.close();
      throw e;
    }
  }

  /** Whether the content of {@code file} survives its deletion, because it is a link. */
  public static boolean hasOtherName(Path file) throws IOException {
    boolean countsLinks = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    return Files.isSymbolicLink(file)
        || (countsLinks && (int) Files.getAttribute(file, "unix:nlink") > 1);
  }

  /** The number of {@code file} in its file system; its time of creation where there is none. */
  public static long inode(Path file) throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? (long) Files.getAttribute(file, "unix:ino")
        : Files.readAttributes(file, BasicFileAttributes.class).creationTime().toMillis();
  }

  /** A value that is equal for all names of a file. On Windows, a write changes it. */
  public static Object identity(BasicFileAttributes file) {
    Object key = file.fileKey();
    return key != null ? key : List.of(file.creationTime(), file.lastModifiedTime(), file.size());
  }

  /** Frees the space of a deleted file in the background. Nobody may have mapped it. */
  public static void free(FileChannel deleted) {
    THREAD.execute(() -> truncate(deleted));
  }

  static void truncate(FileChannel deleted) {
    try (deleted) {
      for (long bytes = deleted.size(); bytes > PART_BYTES; bytes -= PART_BYTES) {
        long begin = System.nanoTime();
        deleted.truncate(bytes - PART_BYTES);
        deleted.force(true);
        LockSupport.parkNanos(PAUSE_FACTOR * (System.nanoTime() - begin));
      }
    } catch (IOException e) {
      // Closing the file frees the rest at once.
      LOG.atWarn()
          .addKeyValue("error", e.getMessage())
          .log("cannot free the space of a deleted file");
    }
  }
}
