package io.quorate.net.http;

import io.quorate.base.Heap;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.heap.SharedClaim;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The heap that one exchange holds: its state with the head of the request, and its response, in
 * the queue and in the codec. Thread-safe.
 */
public final class StreamMemory {
  /** What an open exchange and its call take besides the header fields, rounded up. */
  static final int STATE_BYTES = 2304;

  /**
   * What a header field takes besides its name and value, rounded up: its entry, two strings with
   * their arrays, and the copy that a string keeps once it is read.
   */
  static final int FIELD_BYTES = 208;

  /** Response fields up to this length count as a part of the state. */
  private static final int SHORT_FIELDS_MAX = 256;

  /** Response fields exist as text, as bytes and as a frame. */
  private static final int FIELD_COPIES = 3;

  /** An exchange may always hold this much of its response; that covers most of those to writes. */
  static final int ALWAYS_ADMITTED_BYTES = 1024;

  /** A larger part has a claim of its own. It is never copied, but may be sent in slices. */
  public static final int SMALL_PART_BYTES_MAX = 64 << 10;

  private record LargePart(long begin, long end, SharedClaim claim) {}

  private final HeapHolder holder;

  private final HeapClaim response;
  // The exchange, and the open claims of its handler.
  private final AtomicInteger users = new AtomicInteger(1);
  private volatile HeapClaim state;

  // Guarded by response. Parts are released in their order, so offsets tell which are left.
  private final ArrayDeque<LargePart> largeParts = new ArrayDeque<>(0);
  private long addedBytes;
  private long releasedBytes;
  private boolean isCounting = true;

  /** The memory of an exchange of {@code holder}. */
  public StreamMemory(HeapHolder holder) {
    this.holder = holder;
    this.response = holder.claim(HeapUse.RESPONSES);
    this.state = holder.claim(HeapUse.CALLS);
  }

  /** The client. */
  public HeapHolder holder() {
    return holder;
  }

  /** The heap that header {@code fields} take. */
  static long fieldsBytes(
      Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> fields) {
    long bytes = 0;
    for (var field : fields) {
      bytes += FIELD_BYTES + field.getKey().length() + Heap.sizeOf(field.getValue().length());
    }
    return bytes;
  }

  /** Reserves the state of the exchange; if there is no room, its request must be refused. */
  boolean open(long headBytes) {
    return state.tryReserve(STATE_BYTES + headBytes);
  }

  /** Counts the headers or trailers of the response, which may quote the request. */
  void addFields(HeaderFields fields) {
    int length = fields.length();
    if (length > SHORT_FIELDS_MAX) {
      state.add(FIELD_COPIES * Heap.sizeOf(length));
    }
  }

  /**
   * The exchange is a stream, which lasts for as long as its client likes. For the connection's
   * thread.
   *
   * @throws io.quorate.base.EtcdException "too many requests" if there is no room for that
   */
  public void keepOpen() {
    HeapClaim longLived = holder.claim(HeapUse.CONNECTIONS);
    longLived.reserve(state.bytes());
    state.close();
    state = longLived;
  }

  /**
   * An empty claim for what a handler keeps of the request. The state counts until it is closed,
   * too, since a client can cancel calls faster than their handlers notice.
   */
  public HeapClaim claim(HeapUse use) {
    users.incrementAndGet();
    return holder.claim(use, this::leave);
  }

  private void leave() {
    if (users.decrementAndGet() == 0) {
      state.close();
    }
  }

  /** The handler has reserved all that the response will hold, so its parts are not counted. */
  public void reservedByHandler() {
    stopCounting();
  }

  private void stopCounting() {
    synchronized (response) {
      isCounting = false;
      largeParts.forEach(part -> part.claim().release());
      largeParts.clear();
      response.close();
    }
  }

  /**
   * Reserves memory for a part of the response, until {@link #release}.
   *
   * @return false if there is no room; then the part must not be sent
   */
  public boolean reserve(int bytes) {
    if (bytes > SMALL_PART_BYTES_MAX) {
      return reserve(bytes, new SharedClaim(bytes));
    }
    synchronized (response) {
      if (!isCounting || response.bytes() + bytes <= ALWAYS_ADMITTED_BYTES) {
        response.add(bytes);
      } else if (!response.tryReserve(bytes)) {
        return false;
      }
      addedBytes += bytes;
      return true;
    }
  }

  /** Like {@link #reserve(int)}, for a part that is counted by {@code claim}. */
  public boolean reserve(int bytes, SharedClaim claim) {
    synchronized (response) {
      if (isCounting) {
        if (!claim.tryAcquire(holder)) {
          response.countRefusal();
          return false;
        }
        addLarge(bytes, claim);
      }
      return true;
    }
  }

  private void addLarge(int bytes, SharedClaim claim) {
    largeParts.add(new LargePart(addedBytes, addedBytes + bytes, claim));
    addedBytes += bytes;
  }

  /** Counts a part that is sent in any case, since it replaces one that was admitted. */
  public void add(int bytes) {
    synchronized (response) {
      if (isCounting && bytes > SMALL_PART_BYTES_MAX) {
        SharedClaim claim = new SharedClaim(bytes);
        claim.acquire(holder);
        addLarge(bytes, claim);
      } else {
        response.add(bytes);
        addedBytes += bytes;
      }
    }
  }

  /** Releases the oldest {@code bytes} of the parts. */
  public void release(int bytes) {
    synchronized (response) {
      releasedBytes = Math.min(addedBytes, releasedBytes + bytes);
      while (!largeParts.isEmpty() && largeParts.element().end() <= releasedBytes) {
        largeParts.remove().claim().release();
      }
      long small = addedBytes - releasedBytes;
      for (LargePart part : largeParts) {
        small -= part.end() - Math.max(part.begin(), releasedBytes);
      }
      response.set(small);
    }
  }

  /** Whether the response holds any memory. */
  public boolean holdsBytes() {
    synchronized (response) {
      return addedBytes > releasedBytes;
    }
  }

  /** The exchange is over. Call it once. */
  void close() {
    stopCounting();
    leave();
  }
}
