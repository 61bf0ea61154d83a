package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.http.PartialMessage;
import java.util.Arrays;

/**
 * A parser that splits the body of a request into gRPC messages. A message has at most {@code
 * messageBytesMax} bytes, compressed and decompressed. Only the bytes that have arrived take
 * memory, so an idle stream that announced a large message costs nothing. Errors have the texts of
 * grpc-go. Not thread-safe.
 */
final class MessageDeframer {
  /** Takes a message. The array belongs to the consumer. */
  @FunctionalInterface
  interface MessageConsumer {
    /** Returns false if the stream is paused. */
    boolean accept(byte[] message) throws Exception;
  }

  private final int messageBytesMax;
  private final boolean gzip;
  private final byte[] prefix = new byte[FramedMessage.PREFIX_BYTES];
  private final PartialMessage begun;
  private int prefixFilled;
  private int bodyLength;

  /**
   * @param encoding the client's {@code grpc-encoding}: empty, identity or gzip; anything else is
   *     refused
   * @param begun holds a message whose rest is on its way
   */
  MessageDeframer(int messageBytesMax, String encoding, PartialMessage begun) {
    this.messageBytesMax = messageBytesMax;
    this.begun = begun;
    this.gzip = encoding.equals("gzip");
    checkEncoding(encoding);
  }

  /** Refuses an unsupported encoding. */
  static void checkEncoding(String encoding) {
    if (!encoding.isEmpty() && !encoding.equals("identity") && !encoding.equals("gzip")) {
      throw new EtcdException(
          Code.UNIMPLEMENTED,
          "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\"");
    }
  }

  /**
   * Parses the next bytes of the body and passes on every message that they complete. It stops
   * after one that pauses the stream, since the others may take a thousand times their size.
   *
   * @return the end of what it has parsed
   * @throws EtcdException if the body is malformed or a message too large; do not use the deframer
   *     after that
   */
  int feed(byte[] data, int offset, int length, MessageConsumer messages) throws Exception {
    begun.check();
    int at = offset;
    int end = offset + length;
    while (at < end) {
      if (prefixFilled < FramedMessage.PREFIX_BYTES) {
        int take = Math.min(FramedMessage.PREFIX_BYTES - prefixFilled, end - at);
        System.arraycopy(data, at, prefix, prefixFilled, take);
        prefixFilled += take;
        at += take;
        if (prefixFilled < FramedMessage.PREFIX_BYTES) {
          return end;
        }
        bodyLength = checkLength(prefix, 0, messageBytesMax);
      }
      int missing = bodyLength - begun.size();
      int take = Math.min(missing, end - at);
      if (take < missing) {
        begun.add(data, at, at + take, bodyLength);
        return end;
      }
      byte[] message;
      if (take == bodyLength) {
        message = Arrays.copyOfRange(data, at, at + take);
      } else {
        begun.add(data, at, at + take, bodyLength);
        message = begun.take();
      }
      at += take;
      prefixFilled = 0;
      if (!messages.accept(inflated(message))) {
        break;
      }
    }
    return at;
  }

  /** Whether a message has begun and is not complete. */
  boolean hasPartialMessage() {
    return prefixFilled == FramedMessage.PREFIX_BYTES;
  }

  /** The length in the prefix at {@code offset}, if it is within the limit. */
  static int checkLength(byte[] data, int offset, int messageBytesMax) {
    long length =
        (data[offset + 1] & 0xffL) << 24
            | (data[offset + 2] & 0xff) << 16
            | (data[offset + 3] & 0xff) << 8
            | (data[offset + 4] & 0xff);
    if (length > messageBytesMax) {
      throw GrpcLimits.tooLarge(length, messageBytesMax);
    }
    return (int) length;
  }

  private byte[] inflated(byte[] message) {
    return switch (prefix[0]) {
      case 0 -> message;
      case 1 -> {
        if (!gzip) {
          throw new EtcdException(
              Code.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
        }
        yield Gzip.inflate(message, messageBytesMax);
      }
      default ->
          throw new EtcdException(
              Code.INTERNAL, "grpc: received unexpected payload format " + (prefix[0] & 0xff));
    };
  }
}
