package io.quorate.core.mvcc;

import io.quorate.base.Heap;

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
  /** The limits for the heap of this process. */
  public static final WriteLimits DEFAULT =
      new WriteLimits(Heap.scaled(4L << 20), Heap.scaled(8L << 20));
}
