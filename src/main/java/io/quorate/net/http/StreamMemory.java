package io.quorate.net.http;

import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The heap memory that one response holds: what waits in its queue, and what the codec has taken
 * and not sent. Thread-safe.
 */
public final class StreamMemory {
  private final @Nullable ConnectionMemory connection;
  private long heldBytes;
  private boolean closed;

  /**
   * @param connection null if nothing is to be tracked
   */
  StreamMemory(@Nullable ConnectionMemory connection) {
    this.connection = connection;
  }

  /** Tracks nothing. */
  public static StreamMemory untracked() {
    return new StreamMemory(null);
  }

  /**
   * Reserves memory for a part of the response, until {@link #release}.
   *
   * @return false if there is no room; then the part must not be sent
   */
  public boolean reserve(int bytes) {
    if (connection != null && !connection.hasRoomFor(bytes)) {
      return false;
    }
    add(bytes);
    return true;
  }

  /** Counts a part that is sent in any case, since it replaces one that was admitted. */
  public void add(int bytes) {
    release(-bytes);
  }

  /** Releases reserved memory. */
  public void release(int bytes) {
    ConnectionMemory tracked = connection;
    if (tracked == null) {
      return;
    }
    synchronized (this) {
      if (!closed) {
        heldBytes -= bytes;
        tracked.addHeldBytes(-bytes);
      }
    }
  }

  /** The client has taken {@code bytes}, which {@link #reserve} had reserved. */
  void sent(int bytes) {
    ConnectionMemory tracked = connection;
    if (tracked != null) {
      tracked.addSentBytes(bytes);
      release(bytes);
    }
  }

  /**
   * Counts {@code bytes} of state as further open streams of the connection. They outlast the
   * exchange, since a handler may stop later.
   *
   * @return releases them, or null if the connection may have no more streams
   */
  public @Nullable Runnable holdState(int bytes) {
    ConnectionMemory tracked = connection;
    if (tracked == null) {
      return () -> {};
    }
    int streams = bytes / ResponseMemory.STREAM_BYTES;
    int admitted = 0;
    while (admitted < streams && tracked.openStream()) {
      admitted++;
    }
    int held = admitted;
    Runnable release = () -> IntStream.range(0, held).forEach(each -> tracked.streamClosed());
    if (held < streams) {
      release.run();
      return null;
    }
    return release;
  }

  /** Whether the response holds any memory. */
  public synchronized boolean holdsBytes() {
    return heldBytes > 0;
  }

  /** Releases everything, because the exchange is over. It holds nothing after that. */
  synchronized void close() {
    ConnectionMemory tracked = connection;
    if (tracked != null && !closed) {
      closed = true;
      tracked.addHeldBytes(-heldBytes);
      heldBytes = 0;
    }
  }
}
