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
  /** The start of the connection preface (RFC 9113, section 3.4). */
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  // Frame types and flags (RFC 9113, section 6).
  private static final int DATA = 0x0;
  private static final int HEADERS = 0x1;
  private static final int SETTINGS = 0x4;
  private static final int WINDOW_UPDATE = 0x8;
  private static final int NO_FLAGS = 0x0;
  private static final int END_STREAM = 0x1;
  private static final int END_HEADERS = 0x4;

  /** The stream ID of frames that apply to the whole connection. */
  private static final int CONNECTION_STREAM = 0;

  /** Large enough that the connection needs no further WINDOW_UPDATE. */
  private static final int WINDOW_INCREMENT_BYTES = 1 << 30;

  // Complete header fields from HPACK's static table (RFC 7541, section 6.1 and appendix A).
  private static final String METHOD_POST = octets(0x80 | 3);
  private static final String SCHEME_HTTP = octets(0x80 | 6);

  // Names of literal fields without indexing (section 6.2.2). The index has a prefix of four bits,
  // so that of content-type, 31, continues in a second byte.
  private static final String NEW_NAME = octets(0);
  private static final String AUTHORITY = octets(1);
  private static final String PATH = octets(4);
  private static final String CONTENT_TYPE = octets(15, 31 - 15);

  /** The first byte of a gRPC message that is not compressed. */
  private static final String UNCOMPRESSED = octets(0);

  private Http2Frames() {}

  /** Opens a connection, and sends each of {@code calls} on a stream of its own. */
  static byte[] of(List<TrainingCall> calls) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(bytes(PREFACE));
    frame(out, SETTINGS, NO_FLAGS, CONNECTION_STREAM, "");
    frame(out, WINDOW_UPDATE, NO_FLAGS, CONNECTION_STREAM, int32(WINDOW_INCREMENT_BYTES));
    int stream = 1; // The streams of a client have odd IDs.
    for (TrainingCall call : calls) {
      frame(out, HEADERS, END_HEADERS, stream, headers(call.path()));
      String request = call.message().toString(StandardCharsets.ISO_8859_1);
      frame(out, DATA, END_STREAM, stream, UNCOMPRESSED + int32(request.length()) + request);
      stream += 2;
    }
    return out.toByteArray();
  }

  /** RFC 9113, section 4.1: length, type, flags, stream, payload. */
  private static void frame(
      ByteArrayOutputStream out, int type, int flags, int stream, String payload) {
    int length = payload.length();
    out.writeBytes(bytes(octets(length >> 16, length >> 8, length, type, flags)));
    out.writeBytes(bytes(int32(stream)));
    out.writeBytes(bytes(payload));
  }

  private static String headers(String path) {
    return METHOD_POST
        + SCHEME_HTTP
        + PATH
        + literal(path)
        + AUTHORITY
        + literal("localhost")
        + CONTENT_TYPE
        + literal("application/grpc")
        + NEW_NAME
        + literal("te")
        + literal("trailers");
  }

  private static String literal(String text) {
    return (char) text.length() + text;
  }

  private static String int32(int value) {
    return octets(value >> 24, value >> 16, value >> 8, value);
  }

  /** The lowest byte of each of {@code values}. */
  private static String octets(int... values) {
    StringBuilder text = new StringBuilder();
    for (int value : values) {
      text.append((char) (value & 0xff));
    }
    return text.toString();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
