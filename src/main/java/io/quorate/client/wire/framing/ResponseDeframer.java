package io.quorate.client.wire.framing;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Assembles gRPC messages from the DATA frames of one HTTP/2 stream, and delivers them on demand.
 * Data that was not requested yet is not returned to the flow control window of the stream, so the
 * server stops when the window is full. A requested message may be larger than the window.
 *
 * <p>Source: "Length-Prefixed-Message" in the gRPC protocol over HTTP/2.
 */
public final class ResponseDeframer {
  private static final int HEADER_BYTES = 5;

  private final Queue<byte[]> messages = new ArrayDeque<>(0);
  private @Nullable ByteBuf partial;
  private int demand;
  private int heldBytes;

  /** Receives messages. */
  public interface Sink {
    /** Receives a requested message. */
    void onMessage(byte[] message);
  }

  /** The data is not a valid sequence of gRPC messages. */
  public static final class MalformedException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedException(String message) {
      super(message);
    }
  }

  /** Requests {@code count} more messages. */
  public void request(int count) {
    demand = demand + count < 0 ? Integer.MAX_VALUE : demand + count;
  }

  /** Adds received data; the caller still owns the buffer. */
  public void deframe(ByteBuf data, int paddingBytes) throws MalformedException {
    heldBytes += data.readableBytes() + paddingBytes;
    ByteBuf buffer = data;
    if (partial != null) {
      partial.writeBytes(data);
      buffer = partial;
    }
    while (buffer.readableBytes() >= HEADER_BYTES) {
      int length = buffer.getInt(buffer.readerIndex() + 1);
      if (buffer.getByte(buffer.readerIndex()) != 0) {
        throw new MalformedException(
            "a message is compressed, but the client accepts no compression");
      }
      if (length < 0) {
        throw new MalformedException(
            "a message of " + Integer.toUnsignedLong(length) + " bytes is too large");
      }
      if (buffer.readableBytes() - HEADER_BYTES < length) {
        break;
      }
      byte[] message = new byte[length];
      buffer.skipBytes(HEADER_BYTES).readBytes(message);
      messages.add(message);
    }
    keepRest(buffer);
  }

  private void keepRest(ByteBuf buffer) {
    if (partial == null) {
      if (buffer.isReadable()) {
        partial = buffer.alloc().buffer(Math.max(buffer.readableBytes(), HEADER_BYTES));
        partial.writeBytes(buffer);
      }
    } else if (!buffer.isReadable()) {
      release();
    } else {
      buffer.discardSomeReadBytes();
    }
  }

  /**
   * Delivers the messages that are complete and requested.
   *
   * @return how many bytes the flow control window gets back
   */
  public int deliver(Sink sink) {
    int windowBytes = 0;
    while (demand > 0 && !messages.isEmpty()) {
      byte[] message = messages.remove();
      if (demand != Integer.MAX_VALUE) {
        demand--;
      }
      int part = Math.min(heldBytes, HEADER_BYTES + message.length);
      // Updated first, since the sink may request the next message before it returns.
      heldBytes -= part;
      windowBytes += part;
      sink.onMessage(message);
    }
    if (demand > 0 && messages.isEmpty()) {
      windowBytes += heldBytes;
      heldBytes = 0;
    }
    return windowBytes;
  }

  /** Whether only the beginning of a message has arrived. */
  public boolean hasPartial() {
    return partial != null;
  }

  /** Whether complete messages wait for demand. */
  public boolean hasUndelivered() {
    return !messages.isEmpty();
  }

  /** Drops all data; returns how many bytes the flow control window gets back. */
  public int close() {
    release();
    messages.clear();
    int windowBytes = heldBytes;
    heldBytes = 0;
    return windowBytes;
  }

  private void release() {
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }
}
