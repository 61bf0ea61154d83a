package io.quorate.base;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/**
 * Any bytes as a string, without loss, for what Go holds in its strings: arguments, variables and
 * lines of input. UTF-8 is decoded. Each other byte becomes a lone surrogate, U+DC80 to U+DCFF,
 * which no UTF-8 decodes to. This is the "surrogateescape" of Python's PEP 383.
 */
public final class RawText {
  private static final int ESCAPE = 0xdc00;

  private RawText() {}

  /** The text for {@code bytes}. */
  public static String of(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer from = ByteBuffer.wrap(bytes);
    CharBuffer to = CharBuffer.allocate(bytes.length);
    while (decoder.decode(from, to, true).isError()) {
      to.put((char) (ESCAPE | Byte.toUnsignedInt(from.get())));
    }
    return to.flip().toString();
  }

  /** The bytes that {@code text} stands for. */
  public static byte[] bytes(String text) {
    ByteArrayOutputStream to = new ByteArrayOutputStream(text.length());
    int from = 0;
    for (int at = nextEscape(text, 0); at >= 0; at = nextEscape(text, from)) {
      to.writeBytes(text.substring(from, at).getBytes(StandardCharsets.UTF_8));
      to.write(text.charAt(at) - ESCAPE);
      from = at + 1;
    }
    to.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
    return to.toByteArray();
  }

  /** Whether the bytes of {@code text} are UTF-8. */
  public static boolean isUtf8(String text) {
    return nextEscape(text, 0) < 0;
  }

  /** Whether a code point stands for a byte that is not UTF-8, which is its low eight bits. */
  static boolean isEscape(int point) {
    return point >= ESCAPE + 0x80 && point <= ESCAPE + 0xff;
  }

  private static int nextEscape(String text, int from) {
    for (int at = from; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
      if (isEscape(text.codePointAt(at))) {
        return at;
      }
    }
    return -1;
  }
}
