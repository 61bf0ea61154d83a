package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * The size and the free space of a file system at one moment.
 *
 * @param freeBytes what this process may still write
 */
public record Volume(long totalBytes, long freeBytes) {
  /** A file system that does not tell. It counts as empty: its writer notices if it fails. */
  public static final Volume UNKNOWN = new Volume(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Room for two segments of the log and two checkpoints, in bytes. */
  private static final long RESERVE_BYTES_MAX = 224L << 20;

  /** The reserve is at most the size of the volume divided by this. */
  private static final int RESERVE_DIVISOR = 4;

  /**
   * The volume of {@code dir}, which may not exist yet. May block.
   *
   * <p>It does not ask {@link java.nio.file.FileStore}. That reads the list of all mounts, and
   * fails in a {@code chroot}, where the mount of the directory is not listed.
   */
  public static Volume of(Path dir) {
    File file = dir.toFile();
    long total = file.getTotalSpace();
    return total == 0 ? UNKNOWN : new Volume(total, file.getUsableSpace());
  }

  /**
   * The tmpfs of Linux if it has {@code freeBytes}, otherwise the directory for temporary files.
   */
  public static Path memoryOrTemporary(long freeBytes) {
    Path memory = Path.of("/dev/shm");
    boolean fits =
        typeOf(memory).equals("tmpfs")
            && Files.isWritable(memory)
            && memory.toFile().getUsableSpace() >= freeBytes;
    return fits ? memory : Path.of(System.getProperty("java.io.tmpdir"));
  }

  /** The type of the file system of {@code path} on Linux, such as {@code xfs}; else empty. */
  public static String typeOf(Path path) {
    try {
      return OperatingSystem.LINUX.isCurrent() ? Files.getFileStore(path).type() : "";
    } catch (IOException notListed) {
      return "";
    }
  }

  /** Whether even a write within a file at {@code path} needs a free block. */
  public static boolean copiesOnWrite(Path path) {
    return Set.of("btrfs", "zfs", "bcachefs").contains(typeOf(path));
  }

  /** This volume once {@code bytes} more are written. */
  Volume minus(long bytes) {
    return equals(UNKNOWN) ? this : new Volume(totalBytes, Math.max(0, freeBytes - bytes));
  }

  /** The space that is kept free for writes in flight, deletions and compactions, in bytes. */
  public long reserveBytes() {
    return Math.min(RESERVE_BYTES_MAX, totalBytes / RESERVE_DIVISOR);
  }

  /** The free space beyond the reserve, in bytes; negative if the reserve is in use. */
  public long spareBytes() {
    return freeBytes - reserveBytes();
  }

  /** Refuses work that will write {@code bytes} if they do not fit, and says how much is needed. */
  public void checkRoom(long bytes) throws TooSmallException {
    checkRoom(bytes, 0);
  }

  /** The same for work that has already written some of its {@code bytes}. */
  public void checkRoom(long bytes, long writtenBytes) throws TooSmallException {
    if (bytes - writtenBytes > freeBytes) {
      throw new TooSmallException(bytes, freeBytes + writtenBytes);
    }
  }

  /** Work has not begun, since its result would not fit. */
  public static final class TooSmallException extends IOException {
    private static final long serialVersionUID = 1;

    private TooSmallException(long neededBytes, long freeBytes) {
      super(
          "the disk is too small: %s MiB needed and %s MiB free"
              .formatted(((neededBytes - 1) >> 20) + 1, freeBytes >> 20));
    }
  }
}
