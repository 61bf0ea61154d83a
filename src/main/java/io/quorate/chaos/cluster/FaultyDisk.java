package io.quorate.chaos.cluster;

import io.quorate.platform.process.HostCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a member: an ext4 file system in an image, which can lose power, refuse writes, stall
 * and be full. Where images cannot be mounted it is a plain folder without faults. Not thread-safe,
 * except for {@link #close}.
 *
 * <p>A power cut loses what the kernel has not written back: unsynced data, and file names and
 * sizes that are not in ext4's journal. It cannot simulate the loss of a device's write cache or a
 * torn sector.
 */
public final class FaultyDisk implements AutoCloseable {
  /** The longest total stall. */
  public static final Duration STALL_MAX = Duration.ofSeconds(60);

  private static final String FILLER = "filler";
  private static final Duration FILL_WITHIN = Duration.ofSeconds(30);
  private static final int BLOCK_BYTES = 4096;
  private static final long FALLOCATE_BYTES_MIN = 1 << 20;

  private final Path folder;
  private final @Nullable DiskImage image;
  private final String whyPlain;
  private @Nullable FileSystemFreezer stall;

  private FaultyDisk(Path folder, @Nullable DiskImage image, String whyPlain) {
    this.folder = folder;
    this.image = image;
    this.whyPlain = whyPlain;
  }

  /** Returns why images cannot be mounted here, in one line, or empty if they can. */
  public static Optional<String> missingHere() {
    return DiskImage.missingHere();
  }

  /**
   * Creates an empty file system.
   *
   * @param file the new image, a sparse file
   * @param folder the mount point; created if it is missing
   */
  static FaultyDisk image(Path file, Path folder, int mebibytes) throws IOException {
    return new FaultyDisk(folder, DiskImage.create(file, folder, mebibytes), "");
  }

  /** Uses a plain folder, created if it is missing. */
  static FaultyDisk plain(Path folder, String why) throws IOException {
    Files.createDirectories(folder);
    return new FaultyDisk(folder, null, why);
  }

  /** Returns the folder with the files. */
  public Path folder() {
    return folder;
  }

  /** Returns why disk faults are impossible, in one line, or empty if they are possible. */
  public Optional<String> missing() {
    return image == null
        ? Optional.of("the disk is a plain directory: " + whyPlain)
        : Optional.empty();
  }

  /** Returns the image, or throws the reason for its absence. */
  DiskImage image() {
    if (image == null) {
      throw new IllegalStateException(missing().orElseThrow());
    }
    return image;
  }

  /**
   * Cuts the power of several disks at almost the same time. From then on nothing is written to
   * them, and writes fail with an I/O error.
   */
  static void cutPower(List<FaultyDisk> disks) throws IOException {
    for (FaultyDisk disk : disks) {
      disk.thaw();
    }
    DiskImage.shutdown(disks.stream().map(FaultyDisk::image).toList());
  }

  /** Restores power after {@link #cutPower}. No process may have a file of the disk open. */
  void restorePower() throws IOException {
    image().unmount();
    image().mount();
  }

  /**
   * Lets every sync of a file fail until {@link #repair}. What was written can still be read from
   * the page cache, also later; but only another write brings it to the disk.
   */
  public void failWrites() throws IOException {
    image().failWrites();
  }

  /** Ends {@link #failWrites}. */
  public void repair() throws IOException {
    image().repair();
  }

  /**
   * Blocks all writes and syncs until {@link #thaw} or a time-out. Before that, the kernel writes
   * back all cached data of the disk.
   *
   * <p>A separate process thaws the disk, in time and also after the harness was killed.
   *
   * @param atMost the time-out, at most {@link #STALL_MAX}
   */
  public void freeze(Duration atMost) throws IOException {
    stall(atMost, Duration.ZERO, 1);
  }

  /**
   * Stalls the disk several times, or until {@link #thaw}. Returns after the first stall has begun.
   *
   * @param stall the length of each stall; the total is at most {@link #STALL_MAX}
   * @param gap the time between two stalls
   */
  public void slow(Duration stall, Duration gap, int times) throws IOException {
    stall(stall, gap, times);
  }

  private synchronized void stall(Duration each, Duration gap, int times) throws IOException {
    if (times < 1 || each.multipliedBy(times).compareTo(STALL_MAX) > 0) {
      throw new IllegalArgumentException(
          times + " stalls of " + each + ", all of them at most " + STALL_MAX);
    }
    image();
    thaw();
    FileSystemFreezer started = new FileSystemFreezer(folder, each, gap, times);
    stall = started;
    started.awaitFirst();
  }

  /**
   * Ends {@link #freeze} or {@link #slow}, and returns the number of stalls.
   *
   * @throws IOException if the disk is not thawed in time
   */
  public synchronized int thaw() throws IOException {
    FileSystemFreezer started = stall;
    stall = null;
    return started == null ? 0 : started.end();
  }

  /** Returns whether {@link #freeze} or {@link #slow} is still in effect. */
  public synchronized boolean isStalling() {
    return stall != null && stall.isRunning();
  }

  /** Returns the number of free bytes. */
  public long freeBytes() {
    return folder.toFile().getUsableSpace();
  }

  /** Fills the disk until {@link #drain}, and returns the number of bytes taken. */
  public long fill() throws IOException {
    image();
    Path filler = folder.resolve(FILLER);
    try (FileChannel channel =
        FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (HostCommand.find("fallocate").isPresent()) {
        allocate(filler);
      }
      channel.position(channel.size());
      write(channel);
    }
    return Files.size(filler);
  }

  /** Allocates most of the space without writing. */
  private void allocate(Path filler) throws IOException {
    for (long bytes = freeBytes(); bytes >= FALLOCATE_BYTES_MIN; ) {
      String offset = Long.toString(Files.size(filler));
      String length = Long.toString(bytes);
      try {
        HostCommand.run(
            FILL_WITHIN, List.of("fallocate", "-o", offset, "-l", length, filler.toString()));
        bytes = Math.min(bytes, freeBytes());
      } catch (IOException noSpace) {
        bytes /= 2;
      }
    }
  }

  /**
   * Writes the remaining blocks one by one until a write fails. Other writers may take space
   * meanwhile.
   */
  private void write(FileChannel channel) throws IOException {
    long blocksMax = freeBytes() / BLOCK_BYTES + FALLOCATE_BYTES_MIN;
    for (long block = 0; block < blocksMax; block++) {
      try {
        channel.write(ByteBuffer.allocate(BLOCK_BYTES));
      } catch (IOException full) {
        return;
      }
    }
    throw new IOException(folder + " is not full after " + blocksMax + " blocks");
  }

  /** Deletes the file of {@link #fill}. */
  public void drain() throws IOException {
    Files.deleteIfExists(folder.resolve(FILLER));
  }

  /** Thaws and unmounts the disk; the image remains. No process may use it. */
  @Override
  public void close() throws IOException {
    try {
      thaw();
    } finally {
      if (image != null) {
        image.unmount();
      }
    }
  }
}
