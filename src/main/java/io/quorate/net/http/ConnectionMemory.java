package io.quorate.net.http;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The heap memory that the responses of one connection hold. Thread-safe. */
final class ConnectionMemory {
  private final ResponseMemory memory;
  private final String remote;
  private final Runnable abort;
  private final AtomicLong heldBytes = new AtomicLong();
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicInteger openStreams = new AtomicInteger();

  // The values at the last sweep.
  private long heldBytesAtSweep;
  private long sentBytesAtSweep;

  /**
   * @param abort closes the connection immediately; thread-safe
   */
  ConnectionMemory(ResponseMemory memory, String remote, Runnable abort) {
    this.memory = memory;
    this.remote = remote;
    this.abort = abort;
  }

  String remote() {
    return remote;
  }

  /** Whether one more stream is admitted; it counts until {@link #streamClosed}. */
  boolean openStream() {
    if (!memory.admitsStream(openStreams.get())) {
      return false;
    }
    openStreams.incrementAndGet();
    return true;
  }

  void streamClosed() {
    openStreams.decrementAndGet();
    memory.streamClosed();
  }

  /** Whether a response of {@code bytes} is admitted. */
  boolean hasRoomFor(int bytes) {
    return memory.hasRoomFor(this, bytes);
  }

  /** Adds {@code bytes}, which may be negative, to the memory that responses hold. */
  void addHeldBytes(long bytes) {
    heldBytes.addAndGet(bytes);
    memory.addHeldBytes(bytes);
  }

  void addSentBytes(long bytes) {
    sentBytes.addAndGet(bytes);
  }

  long heldBytes() {
    return heldBytes.get();
  }

  /**
   * Whether the client has read at least one {@code part}-th of the held bytes since the last call.
   * Also true if it had nothing to read.
   */
  boolean isReading(int part) {
    long held = heldBytes.get();
    long sent = sentBytes.get();
    boolean reads = sent - sentBytesAtSweep >= Math.min(held, heldBytesAtSweep) / part;
    boolean idle = Math.min(held, heldBytesAtSweep) == 0;
    heldBytesAtSweep = held;
    sentBytesAtSweep = sent;
    return reads || idle;
  }

  /** Closes the connection immediately, with whatever it holds. */
  void abort() {
    abort.run();
  }
}
