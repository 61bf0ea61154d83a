package io.quorate.server.gateway;

import java.util.Base64;

/**
 * Byte strings as protobuf's JSON writes them: both alphabets of Base64, with or without padding.
 * Line breaks, which the program {@code base64} inserts, are skipped.
 */
final class Base64Text {
  private Base64Text() {}

  /**
   * The bytes that {@code text} stands for.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static byte[] decode(String text) {
    String joined = text.replace("\r", "").replace("\n", "");
    boolean isUrl = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    return (isUrl ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(joined);
  }
}
