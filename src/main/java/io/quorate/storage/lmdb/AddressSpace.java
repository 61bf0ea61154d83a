package io.quorate.storage.lmdb;

import io.quorate.platform.log.FieldLogger;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbNativeException;
import org.slf4j.Logger;

/**
 * Reserves address space for the map of a store. A process may have less than a store asks for:
 * some kernels for ARM have 39-bit addresses, and {@code ulimit -v} sets a limit.
 */
final class AddressSpace {
  /** The error of the operating system if there is not enough. */
  private static final int ENOMEM = 12;

  /** The error if memory is locked ({@code --memory-mlock}) and the limit for that is reached. */
  private static final int EAGAIN = 11;

  /** A smaller map would be of no use. */
  private static final long MAP_BYTES_MIN = 64L << 20;

  /**
   * The share of the largest possible map that a store takes. The rest is for threads and buffers,
   * and for the second store that a defragmentation or a received snapshot opens.
   */
  private static final int SHARE_DIVISOR = 2;

  private static final Logger LOG = FieldLogger.of(AddressSpace.class);

  private AddressSpace() {}

  /**
   * Opens a store with a map of {@code mapBytes}, or else of as much as it can get.
   *
   * @param fileBytes the present size of the store; a smaller map has at least twice that, if
   *     possible
   * @param open opens the store with a map of the given size
   * @throws LmdbNativeException if the store cannot be opened
   */
  static Env<ByteBuffer> open(long mapBytes, long fileBytes, LongFunction<Env<ByteBuffer>> open) {
    long largest = mapBytes;
    while (true) {
      try {
        Env<ByteBuffer> env = open.apply(largest);
        if (largest == mapBytes) {
          return env;
        }
        env.close();
        break;
      } catch (LmdbNativeException e) {
        boolean limited = e.resultCode() == ENOMEM || e.resultCode() == EAGAIN;
        if (!limited || largest / 2 < MAP_BYTES_MIN) {
          throw e;
        }
        largest /= 2;
      }
    }
    long taken = Math.max(largest / SHARE_DIVISOR, Math.min(largest, 2 * fileBytes));
    LOG.atWarn()
        .addKeyValue("wanted-bytes", mapBytes)
        .addKeyValue("map-bytes", taken)
        .log("address space is limited, which limits the size of the store");
    return open.apply(taken);
  }
}
