package io.quorate.net.http;

import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The beginning of a message whose rest is on its way. Its parts are joined only at the end: an
 * array that grows would hold twice as much, and leave as much garbage. {@link RequestMemory} may
 * give it up at any time, and then its reader learns it from the next call. Thread-safe.
 */
public final class PartialMessage extends RequestMemory.Holder {
  /** The heap memory of a part besides its bytes, rounded up. */
  private static final int PART_OVERHEAD_BYTES = 32;

  private final RequestMemory memory;
  // Guarded by memory.
  private final List<byte[]> parts = new ArrayList<>(0);
  private long heldBytes;
  private int size;
  private boolean isGivenUp;

  /** An empty one, which counts in {@code memory}. */
  public PartialMessage(RequestMemory memory) {
    this.memory = memory;
  }

  /** The bytes that have arrived, even if they were given up. */
  public int size() {
    synchronized (memory) {
      return size;
    }
  }

  /**
   * Copies the next part.
   *
   * @throws io.quorate.base.EtcdException {@code REQUEST_TOO_MANY_REQUESTS} if it was given up
   */
  public void add(byte[] array, int from, int to) {
    if (from == to) {
      return;
    }
    byte[] part = Arrays.copyOfRange(array, from, to);
    synchronized (memory) {
      checkHeld();
      int bytes = part.length + PART_OVERHEAD_BYTES;
      parts.add(part);
      size += part.length;
      heldBytes += bytes;
      memory.hold(this, bytes);
      checkHeld();
    }
  }

  private void checkHeld() {
    if (isGivenUp) {
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
  }

  /**
   * Returns the whole message, and begins another one.
   *
   * @throws io.quorate.base.EtcdException {@code REQUEST_TOO_MANY_REQUESTS} if it was given up
   */
  public byte[] take() {
    List<byte[]> all;
    byte[] message;
    synchronized (memory) {
      checkHeld();
      all = List.copyOf(parts);
      message = new byte[size];
      clear();
    }
    int at = 0;
    for (byte[] part : all) {
      System.arraycopy(part, 0, message, at, part.length);
      at += part.length;
    }
    return message;
  }

  /** Forgets everything. */
  public void clear() {
    synchronized (memory) {
      memory.release(this, heldBytes);
      parts.clear();
      heldBytes = 0;
      size = 0;
    }
  }

  @Override
  long giveUp() {
    isGivenUp = true;
    parts.clear();
    long dropped = heldBytes;
    heldBytes = 0;
    return dropped;
  }
}
