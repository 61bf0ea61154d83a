package io.quorate.platform.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Keeps LMDB's lock file off a file system that copies on write. Every transaction stores into that
 * file through a mapping, which needs a free block there, so a full disk would end the process with
 * SIGBUS. The lock of the data directory already excludes other processes.
 */
public final class LockLocation {
  private static final long LOCK_BYTES_MAX = 1L << 20;

  private LockLocation() {}

  /**
   * Calls {@code open} with the directory of {@code dataFile}, in which LMDB creates its lock. That
   * may be one in memory with a link to the data file, which is needed only until both files are
   * open.
   */
  public static <T> T open(Path dataFile, Function<Path, T> open) {
    Path dir = dataFile.toAbsolutePath().resolveSibling("");
    Path memory = Volume.copiesOnWrite(dir) ? Volume.memoryOrTemporary(LOCK_BYTES_MAX) : dir;
    if (memory.equals(dir) || !Files.isWritable(memory)) {
      return open.apply(dir);
    }
    try {
      Path links = Files.createTempDirectory(memory, "quorate-lock-");
      try {
        Files.createSymbolicLink(links.resolve(dataFile.getFileName()), dataFile.toAbsolutePath());
        return open.apply(links);
      } finally {
        FileTrees.tryDelete(links);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
