package io.quorate.base;

/**
 * How the heap of this process is divided, and what an array takes of it. An idle member takes the
 * same in any heap. A quarter of the rest is left to the collector and to copies that live for one
 * step. What remains is shared by replication and clients.
 */
public final class Heap {
  /** The maximum heap of this process. */
  public static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

  /** The heap from which steps and caches have their full size. */
  private static final long FULL_STEPS_BYTES = 256L << 20;

  private static final long IDLE_BYTES = 24L << 20;

  /** One step of applying, its events, and the recent events, at their full size. */
  private static final long STEPS_BYTES = 16L << 20;

  /** The memtables, the log in memory and the backlog of events, at their full size. */
  private static final long QUEUES_BYTES = 152L << 20;

  /** G1 aims at 2,048 regions, whose size is a power of two from 1 to 32 MiB. */
  private static final long REGION_BYTES =
      Math.min(32L << 20, Long.highestOneBit(2 * Math.max(1L << 20, MAX_BYTES / 2048) - 1));

  /** The part of a region that is assumed to hold the small objects between large arrays. */
  private static final long SMALL_OBJECTS_BYTES = REGION_BYTES / 32;

  private static final int ARRAY_HEADER_BYTES = 16;

  private Heap() {}

  /** The part of the heap that clients may fill. */
  public static long clientBytes() {
    return sharedBytes(MAX_BYTES) - replicationBytes();
  }

  /** The part that is kept for replication and applying. It stops growing with the heap. */
  public static long replicationBytes() {
    return scaled(STEPS_BYTES) + queue(QUEUES_BYTES);
  }

  /** The part for the copies that reads make of large values: half of the collector's quarter. */
  public static long copiesBytes() {
    return sharedBytes(MAX_BYTES) / 6;
  }

  /** The bound of a step or a cache: {@code fullBytes}, or less in a heap below 256 MiB. */
  public static long scaled(long fullBytes) {
    return scaled(fullBytes, MAX_BYTES);
  }

  private static long scaled(long fullBytes, long heapBytes) {
    return fullBytes
        * sharedBytes(Math.min(heapBytes, FULL_STEPS_BYTES))
        / sharedBytes(FULL_STEPS_BYTES);
  }

  /** The bound of a queue of replication: {@code fullBytes}, or less in a small heap. */
  public static long queue(long fullBytes) {
    return queue(fullBytes, MAX_BYTES);
  }

  /** {@link #queue(long)} for a member with {@code heapBytes}. */
  public static long queue(long fullBytes, long heapBytes) {
    return fullBytes * Math.min(QUEUES_BYTES, sharedBytes(heapBytes) / 3) / QUEUES_BYTES;
  }

  /** {@code heapBytes} divided by {@code divisor}, or less in a heap below 256 MiB. */
  public static long share(int divisor, long heapBytes) {
    return scaled(Math.max(heapBytes, FULL_STEPS_BYTES) / divisor, heapBytes);
  }

  private static long sharedBytes(long heapBytes) {
    return Math.max(heapBytes - IDLE_BYTES, IDLE_BYTES) / 4 * 3;
  }

  /** {@link #sizeOf(long)} for the content of {@code bytes}. */
  public static long sizeOf(Bytes bytes) {
    return sizeOf(bytes.size());
  }

  /**
   * The heap that an array of {@code length} bytes takes. No array shares a region of G1 with
   * another one if it spans several, and the rest of a region that the next one does not fit into
   * stays empty. So a large array may take twice its length.
   */
  public static long sizeOf(long length) {
    long size = length + ARRAY_HEADER_BYTES;
    if (size <= REGION_BYTES / 8) {
      return length;
    }
    return size <= REGION_BYTES
        ? REGION_BYTES / Math.max(1, (REGION_BYTES - SMALL_OBJECTS_BYTES) / size)
        : ((size - 1) / REGION_BYTES + 1) * REGION_BYTES;
  }
}
