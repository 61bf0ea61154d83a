package io.quorate.node.takeover;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.Random;

/**
 * Predicts how long a takeover takes.
 *
 * @param reading how long the inspection has taken to read all revisions
 * @param rows the number of revisions
 * @param storeBytes the size of the converted store
 */
record Downtime(Duration reading, long rows, long storeBytes, int members) {
  /** The throughput of the network, and of a disk that was not measured, in bytes per second. */
  static final double ASSUMED_SPEED = 100e6;

  /** The start of a member. */
  private static final double START_SECONDS = 3;

  /** The handshakes of several members, and their first election. */
  private static final double CLUSTER_SECONDS = 5;

  /** The inspection, two reads for the conversion, and one of its result, which is faster. */
  private static final double READS = 3;

  /** The other members then read their own data and the converted store, to compare them. */
  private static final double COMPARISON_READS = 2;

  private static final double SORT_SECONDS_PER_ROW = 4e-6;

  /** The trial write has so many parts. Each is synced, so that etcd's syncs wait for only one. */
  private static final int TRIAL_PARTS = 8;

  private static final int TRIAL_PART_BYTES = 8 << 20;

  /** For a smaller store the speed of the disk hardly matters. */
  private static final long MEASURED_BYTES_MIN = 256L << 20;

  /** One member converts its data and writes the store, and then sends it to each of the others. */
  long seconds(double diskSpeed) {
    return Math.round(
        START_SECONDS
            + (members > 1 ? CLUSTER_SECONDS : 0)
            + (READS + (members > 1 ? COMPARISON_READS : 0)) * reading.toMillis() / 1e3
            + SORT_SECONDS_PER_ROW * rows
            + storeBytes / diskSpeed
            + storeBytes / Math.min(diskSpeed, ASSUMED_SPEED) * (members - 1));
  }

  /**
   * Writes a file without a name in {@code dir}, whose volume has room for the store.
   *
   * @return bytes per second; empty if that fails, or is not worth it
   */
  OptionalDouble measureDisk(Path dir) {
    if (storeBytes < MEASURED_BYTES_MIN) {
      return OptionalDouble.empty();
    }
    byte[] part = new byte[TRIAL_PART_BYTES];
    // The file system may compress.
    new Random(0).nextBytes(part);
    try (FileChannel file =
        FileChannel.open(
            Files.createTempFile(dir, "trial", null),
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      long begin = System.nanoTime();
      for (int i = 0; i < TRIAL_PARTS; i++) {
        for (ByteBuffer bytes = ByteBuffer.wrap(part); bytes.hasRemaining(); ) {
          file.write(bytes);
        }
        file.force(false);
      }
      return OptionalDouble.of(1e9 * TRIAL_PARTS * part.length / (System.nanoTime() - begin));
    } catch (IOException e) {
      return OptionalDouble.empty();
    }
  }
}
