package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Files that a native library maps into memory. Windows maps no more than the length of a file, so
 * there LMDB extends the file to the size of its map, and nobody can shorten, rename or delete it
 * until it is closed. Elsewhere a map is only address space.
 */
public final class MappedFiles {
  /** Whether a file keeps its names, and the length of its map, for as long as it is mapped. */
  public static final boolean ARE_PINNED = OperatingSystem.WINDOWS.isCurrent();

  /** The largest pinned map: four times the default quota. */
  private static final long PINNED_BYTES_MAX = 8L << 30;

  /** Sizes of pinned maps are multiples of this. */
  private static final long STEP_BYTES = 64L << 20;

  /** A file that is not sparse, such as a copy, takes at most the free space divided by this. */
  private static final int FREE_SPACE_DIVISOR = 4;

  private MappedFiles() {}

  /**
   * Creates a private, sparse file. On Windows, Java can make a file sparse only at its creation.
   * Opens and empties the file behind a link of {@link UnnamedFile}.
   */
  public static FileChannel create(Path file) throws IOException {
    if (Files.isSymbolicLink(file) && Files.readSymbolicLink(file).startsWith("/proc")) {
      return FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
    }
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.SPARSE),
        Permissions.privateFile(file));
  }

  /**
   * Prepares {@code file} for writing, and returns the size for its map, at most {@code
   * wantedBytes}.
   */
  public static long prepare(Path file, long wantedBytes) throws IOException {
    if (!ARE_PINNED) {
      return wantedBytes;
    }
    if (Files.notExists(file)) {
      create(file).close();
    }
    long freeBytes = Volume.of(file.toAbsolutePath().resolveSibling("")).freeBytes();
    return Math.min(wantedBytes, pinnedBytes(Files.size(file), freeBytes));
  }

  static long pinnedBytes(long fileBytes, long freeBytes) {
    long steps = (fileBytes + freeBytes / FREE_SPACE_DIVISOR) / STEP_BYTES + 1;
    return Math.min(PINNED_BYTES_MAX, steps * STEP_BYTES);
  }

  /** Cuts off what a pinned map has added to {@code file}, once that is closed. */
  public static void trim(Path file, long usedBytes) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(usedBytes);
    } catch (IOException e) {
      // It was mapped again or deleted. A longer file is valid too.
    }
  }
}
