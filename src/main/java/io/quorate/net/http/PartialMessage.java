package io.quorate.net.http;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The beginning of a message whose rest is on its way. Its parts are joined only at the end: an
 * array that grows would hold twice as much, and leave as much garbage.
 *
 * <p>The rest of a large message is read only when the account has room for all of it. If messages
 * were reserved part by part, many halves could fill the account and none would complete. For the
 * connection's thread.
 */
public final class PartialMessage {
  /** A larger message must be admitted. This much arrives in one frame. */
  public static final int SMALL_BYTES_MAX = 16 << 10;

  /** Admission follows only after so many bytes, so that a mere announcement reserves nothing. */
  static final int BEGUN_BYTES = 8 << 10;

  /** The heap memory of a part besides its bytes, rounded up. */
  private static final int PART_OVERHEAD_BYTES = 32;

  private final HeapClaim beginning;
  private final HeapClaim whole;
  private final ArrayList<byte[]> parts = new ArrayList<>(0);
  private long heldBytes;
  private long expectedBytes;
  private int size;
  private boolean isAdmitted;
  private boolean isRefused;

  /** An empty one of {@code holder}. */
  public PartialMessage(HeapHolder holder) {
    this.beginning = holder.claim(HeapUse.BUFFERS);
    this.whole = holder.claim(HeapUse.PARTIAL_REQUESTS);
  }

  /** The bytes that have arrived. */
  public int size() {
    return size;
  }

  /**
   * Copies the next part.
   *
   * @param expected the size of the whole message, or a guess, which the message may outgrow
   * @throws EtcdException "too many requests" if there is no room, or "request is too large" if
   *     there never will be
   */
  public void add(byte[] array, int from, int to, long expected) {
    if (from == to) {
      return;
    }
    expectedBytes = Math.max(expected, (long) size + to - from);
    if (expectedBytes > SMALL_BYTES_MAX && neededBytes() > whole.messageBytesMax()) {
      clear();
      throw new EtcdException(
          EtcdError.Code.RESOURCE_EXHAUSTED,
          "etcdserver: request is too large for the heap; split it, or raise QUORATE_HEAP");
    }
    heldBytes += to - from + PART_OVERHEAD_BYTES;
    HeapClaim claim = isAdmitted ? whole : beginning;
    if (!claim.tryAdd(Math.max(0, heldBytes - claim.bytes()))) {
      refuse();
    }
    check();
    parts.add(Arrays.copyOfRange(array, from, to));
    size += to - from;
  }

  long expectedBytes() {
    return expectedBytes;
  }

  /** Whether the rest must wait for {@link #admit}. */
  boolean needsAdmission() {
    return !isAdmitted && size >= BEGUN_BYTES && expectedBytes > SMALL_BYTES_MAX;
  }

  /** Reserves room for the whole message; false if there is none at the moment. */
  boolean admit() {
    isAdmitted = whole.tryAdd(neededBytes());
    if (isAdmitted) {
      whole.add(Math.max(0, heldBytes - whole.bytes()));
      beginning.set(0);
    }
    return isAdmitted;
  }

  private long neededBytes() {
    // The parts of a usual message have less overhead than this.
    long overhead = expectedBytes / 128;
    return Math.max(Heap.sizeOf(expectedBytes), expectedBytes + overhead);
  }

  /** Gives up the request for lack of memory. Its reader learns that from {@link #check}. */
  void refuse() {
    if (!isRefused) {
      whole.countRefusal();
      isRefused = true;
    }
    clear();
  }

  boolean isRefused() {
    return isRefused;
  }

  /**
   * To be called for all data of the request.
   *
   * @throws io.quorate.base.EtcdException "too many requests" if the request was given up
   */
  public void check() {
    if (isRefused) {
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
  }

  /** Returns the whole message, which no longer counts here, and begins another one. */
  public byte[] take() {
    check();
    byte[] message = join(parts, size);
    clear();
    return message;
  }

  private static byte[] join(List<byte[]> parts, int size) {
    byte[] message = new byte[size];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, message, at, part.length);
      at += part.length;
    }
    return message;
  }

  /** Forgets the message. */
  public void clear() {
    parts.clear();
    parts.trimToSize();
    beginning.set(0);
    whole.set(0);
    heldBytes = 0;
    size = 0;
    isAdmitted = false;
  }
}
