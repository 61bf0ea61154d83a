package io.quorate.core.raft.progress;

import io.quorate.base.Check;

/**
 * A window of batches of entries that are on their way, oldest first: appends to one follower,
 * proposals that are not committed, or entries that are being applied. It holds at most {@code
 * messagesMax} of them, and takes none once they have {@code bytesMax} bytes. A ring buffer that
 * starts small, since most receivers keep up.
 */
public final class Inflights {
  private static final int CAPACITY_MIN = 16;

  private final int messagesMax;
  private final long bytesMax;
  private long[] lastIndexes = new long[CAPACITY_MIN];
  private long[] sizes = new long[CAPACITY_MIN];
  private int start;
  private int count;
  private long bytes;

  /** An empty window. */
  public Inflights(int messagesMax, long bytesMax) {
    this.messagesMax = messagesMax;
    this.bytesMax = bytesMax;
  }

  /** Whether no further message may be sent. */
  public boolean isFull() {
    return count >= messagesMax || bytes >= bytesMax;
  }

  /** The number of messages in flight. */
  public int count() {
    return count;
  }

  /** The bytes of entries in flight. */
  public long bytes() {
    return bytes;
  }

  /** The bytes that still fit; not positive when the window is full. */
  public long freeBytes() {
    return count >= messagesMax ? 0 : bytesMax - bytes;
  }

  /** Adds a message that ends with {@code lastIndex} and holds {@code size} bytes. */
  public void add(long lastIndex, long size) {
    Check.that(!isFull(), "window of %d messages is full", messagesMax);
    if (count == lastIndexes.length) {
      grow();
    }
    int at = (start + count) & (lastIndexes.length - 1);
    lastIndexes[at] = lastIndex;
    sizes[at] = size;
    count++;
    bytes += size;
  }

  /** Removes the messages up to {@code index}, which are acknowledged. */
  public void freeTo(long index) {
    while (count > 0 && lastIndexes[start] <= index) {
      bytes -= sizes[start];
      start = (start + 1) & (lastIndexes.length - 1);
      count--;
    }
  }

  private void grow() {
    int capacity = lastIndexes.length * 2;
    long[] newIndexes = new long[capacity];
    long[] newSizes = new long[capacity];
    for (int i = 0; i < count; i++) {
      int at = (start + i) & (lastIndexes.length - 1);
      newIndexes[i] = lastIndexes[at];
      newSizes[i] = sizes[at];
    }
    lastIndexes = newIndexes;
    sizes = newSizes;
    start = 0;
  }
}
