package io.quorate.chaos.cluster;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The bytes in flight in one direction of a connection, and its end. It holds less than {@link
 * #BYTES_MAX} and one more chunk; readers must check {@link #hasRoom} first. Not thread-safe.
 */
final class Pipe {
  static final int BYTES_MAX = 256 * 1024;
  static final int CHUNKS_MAX = 4096;
  static final int STEPS_MAX = 4;
  static final long STEP_NANOS = 500_000_000;

  /** The kind of a chunk. */
  enum Kind {
    /** Bytes. */
    DATA,
    /** The sender has closed its output. */
    END,
    /** The sender has closed or reset the connection. */
    RESET
  }

  /** Bytes that were read at once, or the end. */
  static final class Chunk {
    final Kind kind;
    final ByteBuffer data;
    private long dueNanos;
    private boolean isWrite;

    private Chunk(Kind kind, ByteBuffer data, long dueNanos) {
      this.kind = kind;
      this.data = data;
      this.dueNanos = dueNanos;
    }

    long dueNanos() {
      return dueNanos;
    }
  }

  private final DirectedLink link;
  private final Deque<Chunk> chunks = new ArrayDeque<>();
  private long bytes;
  private long bytesHeld;
  private long lastDueNanos = Long.MIN_VALUE;
  private boolean isEnded;

  Pipe(DirectedLink link) {
    this.link = link;
  }

  DirectedLink link() {
    return link;
  }

  boolean hasRoom() {
    return !isEnded && bytes < BYTES_MAX && chunks.size() < CHUNKS_MAX;
  }

  boolean isEnded() {
    return isEnded;
  }

  boolean isEmpty() {
    return chunks.isEmpty();
  }

  /**
   * Adds a chunk that is delivered at {@code dueNanos}, but not before earlier ones. Only a reset
   * may follow the end: a sender that has closed its output may later close the connection.
   */
  void add(Kind kind, ByteBuffer data, long dueNanos) {
    if (isEnded && kind != Kind.RESET) {
      return;
    }
    // System.nanoTime may be negative, but is never near the limits of its range.
    lastDueNanos = Math.max(lastDueNanos, dueNanos);
    chunks.add(new Chunk(kind, data, lastDueNanos));
    bytes += data.remaining();
    isEnded = kind != Kind.DATA;
  }

  /** Returns the next chunk to deliver. */
  @Nullable Chunk head() {
    return chunks.peek();
  }

  /** Removes {@code written} delivered bytes from the head, and the head itself if it is empty. */
  void passed(long written) {
    bytes -= written;
    bytesHeld = Math.max(0, bytesHeld - written);
    Chunk head = chunks.peek();
    if (head != null && !head.data.hasRemaining()) {
      chunks.remove();
    }
  }

  /** Drops the head. */
  void drop() {
    Chunk head = chunks.poll();
    if (head != null) {
      int left = head.data.remaining();
      bytes -= left;
      bytesHeld = Math.max(0, bytesHeld - left);
    }
  }

  /** Returns the number of held bytes that no earlier call has counted. */
  long newlyHeld() {
    long held = bytes - bytesHeld;
    bytesHeld = bytes;
    return held;
  }

  /** Makes all chunks due now. */
  void deliverNow() {
    lastDueNanos = Long.MIN_VALUE;
    for (Chunk chunk : chunks) {
      chunk.dueNanos = Long.MIN_VALUE;
    }
  }

  /** Marks the last chunk as the end of a write request. */
  void markWrite() {
    chunks.getLast().isWrite = true;
  }

  /**
   * Makes the chunks due from {@code nowNanos} on, with a pause after the first writes, since a
   * member would ignore a request that arrives with its cancellation. Returns the number of writes.
   */
  int deliverInSteps(long nowNanos) {
    int writes = 0;
    for (Chunk chunk : chunks) {
      chunk.dueNanos = nowNanos + Math.min(writes, STEPS_MAX) * STEP_NANOS;
      writes += chunk.isWrite ? 1 : 0;
    }
    lastDueNanos = nowNanos + Math.min(writes, STEPS_MAX) * STEP_NANOS;
    return writes;
  }
}
