package io.quorate.base;

import java.util.zip.CRC32C;

/**
 * A running digest, such as of all entries applied so far, or of the rows of a store in their
 * order. Members with the same state have the same digest; if digests differ, a member is corrupt.
 * It is not a cryptographic hash: it detects faults, not forgeries. Used by one thread.
 */
public final class Digest {
  /** An odd number without a pattern: 2 to the 64th over the golden ratio. */
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  private static final int ROTATION = 23;

  private final CRC32C crc = new CRC32C();
  private long value;

  /** Continues from {@code value}. */
  public Digest(long value) {
    this.value = value;
  }

  /** The current value. */
  public long value() {
    return value;
  }

  /** Adds a number. */
  public void add(long number) {
    value = (Long.rotateLeft(value, ROTATION) ^ number) * FACTOR;
  }

  /** Adds the CRC-32C and the size of {@code bytes}. */
  public void add(Bytes bytes) {
    crc.reset();
    crc.update(bytes.unsafeArray(), 0, bytes.size());
    add((int) crc.getValue(), bytes.size());
  }

  /** The same as {@link #add(Bytes)} for bytes of which only these are known. */
  public void add(int checksum, int size) {
    add((long) checksum << Integer.SIZE | size);
  }
}
