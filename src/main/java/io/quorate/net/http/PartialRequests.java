package io.quorate.net.http;

/**
 * The requests of one connection that have arrived in part: messages, and the head or frame that
 * the codec is still waiting for. If {@link RequestMemory} gives up the latter, the connection is
 * closed, since nobody can tell where the next one begins. Used by the connection's thread.
 */
final class PartialRequests extends RequestMemory.Holder {
  /** A codec may keep as much without being counted; most heads and frames are smaller. */
  private static final int UNCOUNTED_BYTES_MAX = 64 * 1024;

  private final RequestMemory memory;
  private final Runnable abort;
  private int undecodedBytes;
  // Guarded by memory.
  private int countedBytes;
  private boolean isGivenUp;

  /**
   * @param abort closes the connection immediately; thread-safe
   */
  PartialRequests(RequestMemory memory, Runnable abort) {
    this.memory = memory;
    this.abort = abort;
  }

  /** An empty message. */
  PartialMessage newMessage() {
    return new PartialMessage(memory);
  }

  /** The codec gets {@code bytes} more. */
  void received(int bytes) {
    undecodedBytes += bytes;
    if (undecodedBytes > UNCOUNTED_BYTES_MAX) {
      synchronized (memory) {
        if (!isGivenUp) {
          int more = undecodedBytes - countedBytes;
          countedBytes = undecodedBytes;
          memory.hold(this, more);
        }
      }
    }
  }

  /** The codec has passed on a head or a frame, or the connection is closed. */
  void decoded() {
    if (undecodedBytes > UNCOUNTED_BYTES_MAX) {
      synchronized (memory) {
        memory.release(this, countedBytes);
        countedBytes = 0;
      }
    }
    undecodedBytes = 0;
  }

  @Override
  long giveUp() {
    isGivenUp = true;
    abort.run();
    return countedBytes;
  }
}
