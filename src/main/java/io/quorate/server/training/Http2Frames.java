package io.quorate.server.training;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The frames with which an HTTP/2 client sends gRPC calls. The Java client would add its classes to
 * the archive, and its calls to the profiles of Netty's codec. Each character of a string is one
 * byte.
 */
final class Http2Frames {
  /**
   * The connection preface (RFC 9113, section 3.4), an empty SETTINGS frame, and a WINDOW_UPDATE
   * that lets the server send a GiB.
   */
  private static final String PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0\0\0\4\0\0\0\0\0" + "\0\0\4\10\0\0\0\0\0\100\0\0\0";

  private Http2Frames() {}

  /** Opens a connection, and sends each of {@code calls} on a stream of its own. */
  static byte[] of(List<TrainingCall> calls) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(bytes(PREFACE));
    int stream = 1;
    for (TrainingCall call : calls) {
      frame(out, 1, 4, stream, headers(call.path()));
      frame(out, 0, 1, stream, message(call.message().toString(StandardCharsets.ISO_8859_1)));
      stream += 2;
    }
    return out.toByteArray();
  }

  /** RFC 9113, section 4.1: length, type, flags, stream, payload. */
  private static void frame(
      ByteArrayOutputStream out, int type, int flags, int stream, String payload) {
    int length = payload.length();
    out.write(length >> 16);
    out.write(length >> 8);
    out.write(length);
    out.write(type);
    out.write(flags);
    out.write(stream >> 24);
    out.write(stream >> 16);
    out.write(stream >> 8);
    out.write(stream);
    out.writeBytes(bytes(payload));
  }

  /** RFC 7541: POST and http from the static table, the others as literals without indexing. */
  private static String headers(String path) {
    return "\u0083\u0086"
        + "\4"
        + literal(path)
        + "\1"
        + literal("localhost")
        + "\17\20"
        + literal("application/grpc")
        + "\0"
        + literal("te")
        + literal("trailers");
  }

  private static String literal(String text) {
    return (char) text.length() + text;
  }

  private static String message(String message) {
    int length = message.length();
    return "\0\0"
        + (char) (length >> 16)
        + (char) (length >> 8 & 255)
        + (char) (length & 255)
        + message;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
