package io.quorate.node.fleet;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLException;

/**
 * Follows the bytes that arrive on a connection of Pekko's transport, and refuses a frame that is
 * too large. Pekko itself collects a frame of any announced length in the heap of the member. Not
 * thread-safe.
 *
 * <p>A connection begins with four magic bytes and the id of its stream. Each frame then has its
 * length in four bytes, the lowest first.
 */
final class FrameCheck {
  /** The largest frame, in bytes: enough for the gossip of a few members, and for a report. */
  static final int FRAME_BYTES_MAX = 64 << 10;

  private static final int CONNECTION_HEADER_BYTES = 5;

  /** How many bytes precede the next length. */
  private int skipBytes = CONNECTION_HEADER_BYTES;

  private long length;
  private int lengthBytes;

  /** Consumes the next {@code bytes} of the connection. */
  void accept(ByteBuffer bytes) throws SSLException {
    while (bytes.hasRemaining()) {
      if (skipBytes > 0) {
        int skipped = Math.min(skipBytes, bytes.remaining());
        bytes.position(bytes.position() + skipped);
        skipBytes -= skipped;
      } else {
        acceptLength(bytes.get());
      }
    }
  }

  private void acceptLength(byte next) throws SSLException {
    length |= Byte.toUnsignedLong(next) << (Byte.SIZE * lengthBytes);
    if (++lengthBytes == Integer.BYTES) {
      if (length > FRAME_BYTES_MAX) {
        throw new SSLException("frame of " + length + " bytes, at most " + FRAME_BYTES_MAX);
      }
      skipBytes = (int) length;
      length = 0;
      lengthBytes = 0;
    }
  }
}
