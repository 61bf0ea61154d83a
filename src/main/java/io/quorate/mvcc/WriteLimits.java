package io.quorate.mvcc;

/**
 * The bounds on the memory of one write, in bytes of the heap. They change neither what is written
 * nor what clients see, so members may have different ones.
 *
 * @param stepBytes how much a write adds to the memtable before it pauses; a single row may exceed
 *     it
 * @param eventBytes the size up to which the events of a revision are held in memory; watches read
 *     larger revisions from the store
 */
public record WriteLimits(long stepBytes, long eventBytes) {
  private static final int HEAP_DIVISOR = 64;
  private static final long BYTES_MAX = 4L << 20;

  /** The limits for the default heap, and any larger one. */
  public static final WriteLimits DEFAULT = new WriteLimits(BYTES_MAX, BYTES_MAX);

  /** The limits for a maximum heap of {@code heapBytes}. */
  public static WriteLimits ofHeap(long heapBytes) {
    long bytes = Math.min(BYTES_MAX, heapBytes / HEAP_DIVISOR);
    return new WriteLimits(bytes, bytes);
  }
}
