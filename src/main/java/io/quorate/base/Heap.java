package io.quorate.base;

/**
 * The heap of this process, from which all bounds on memory are derived. They are made for the
 * default heap of 256 MiB. With a smaller one they shrink faster than the heap does, since an idle
 * member takes the same in any heap.
 */
public final class Heap {
  private static final long DEFAULT_BYTES = 256L << 20;
  private static final long IDLE_BYTES = 24L << 20;

  /** A region of G1 in heaps of up to 2 GiB. */
  private static final int REGION_BYTES = 1 << 20;

  private static final int ARRAY_HEADER_BYTES = 16;
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

  private Heap() {}

  /** A bound of {@code bytes} in the default heap and in any larger one. */
  public static long scaled(long bytes) {
    long usable = Math.max(Math.min(MAX_BYTES, DEFAULT_BYTES), 2 * IDLE_BYTES) - IDLE_BYTES;
    return bytes * usable / (DEFAULT_BYTES - IDLE_BYTES);
  }

  /**
   * A bound that grows with the heap: the default heap or a larger one, divided by {@code divisor}.
   */
  public static long share(int divisor) {
    return MAX_BYTES < DEFAULT_BYTES ? scaled(DEFAULT_BYTES / divisor) : MAX_BYTES / divisor;
  }

  /**
   * A bound for what clients keep in the heap for long, such as leases. It is like {@link #share},
   * but has twice the share of a heap beyond the default: the memtables need nothing of that part.
   */
  public static long residentShare(int divisor) {
    return share(divisor) + Math.max(0, MAX_BYTES - DEFAULT_BYTES) / divisor;
  }

  /**
   * An estimate of the heap that the content of {@code bytes} takes. The garbage collector gives an
   * array of half a region or more whole regions, which may double its size.
   */
  public static long sizeOf(Bytes bytes) {
    long size = (long) bytes.size() + ARRAY_HEADER_BYTES;
    return size < REGION_BYTES / 2 ? bytes.size() : ((size - 1) / REGION_BYTES + 1) * REGION_BYTES;
  }
}
