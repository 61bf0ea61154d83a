package io.quorate.node.space;

import java.io.File;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The free space on the disks of a member. Any thread; may block.
 *
 * <p>It asks the file system of a directory, and not {@link java.nio.file.FileStore}. That reads
 * the list of all mounts, and fails in a {@code chroot}, where the mount of the directory is not
 * listed.
 */
public final class DiskSpace {
  private final File journal;
  private final File store;
  private volatile long lastUsableBytes = Long.MAX_VALUE;

  /** The disks of two directories, which may not exist yet. */
  public DiskSpace(Path journal, Path store) {
    this.journal = journal.toFile();
    this.store = store.toFile();
  }

  /**
   * The free bytes of the disk that has fewer. A disk that does not tell counts as empty: a failing
   * one is noticed by its writer.
   */
  public long usableBytes() {
    long bytes = Math.min(usableBytes(journal), usableBytes(store));
    lastUsableBytes = bytes;
    return bytes;
  }

  /** The latest answer of the disks, if they have given one. Does not block. */
  public OptionalLong lastUsableBytes() {
    long bytes = lastUsableBytes;
    return bytes == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(bytes);
  }

  private static long usableBytes(File dir) {
    // A disk without a size has not answered.
    return dir.getTotalSpace() == 0 ? Long.MAX_VALUE : dir.getUsableSpace();
  }
}
