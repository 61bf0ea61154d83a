package io.quorate.base;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Quoted strings of Go, as {@code %q} prints and reads them. */
public final class GoText {
  /** What a character is escaped to, behind a backslash; the characters are in {@link #PLAIN}. */
  private static final String ESCAPED = "abfnrtv\\\"";

  private static final String PLAIN = "\u0007\b\f\n\r\t\u000b\\\"";

  private GoText() {}

  /** Quotes a text, which may be a {@link RawText}. */
  public static String quote(String text) {
    return '"' + escape(text, "") + '"';
  }

  /** Quotes bytes. Those that are not UTF-8 become {@code \xff}. */
  public static String quote(byte[] utf8) {
    return quote(RawText.of(utf8));
  }

  /** Escapes a text as between quotes, except for the characters of {@code kept}. */
  public static String escape(String text, String kept) {
    StringBuilder to = new StringBuilder(text.length());
    text.codePoints().forEach(c -> append(to, c, kept.indexOf(c) >= 0));
    return to.toString();
  }

  private static void append(StringBuilder to, int c, boolean isKept) {
    int at = c < 0x80 && !isKept ? PLAIN.indexOf(c) : -1;
    if (at >= 0) {
      to.append('\\').append(ESCAPED.charAt(at));
    } else if (isKept || isPrintable(c)) {
      to.appendCodePoint(c);
    } else if (c < 0x80 || RawText.isEscape(c)) {
      to.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
    } else if (c < 0x10000) {
      to.append("\\u").append(HexFormat.of().toHexDigits((char) c));
    } else {
      to.append("\\U").append(HexFormat.of().toHexDigits(c));
    }
  }

  /** Whether a code point is visible, or the space. */
  public static boolean isPrintable(int c) {
    if (c < 0x7f) {
      return c >= ' ';
    }
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SPACE_SEPARATOR ->
          false;
      default -> true;
    };
  }

  /**
   * Finds the end of the quoted string at the beginning of {@code text}.
   *
   * @return the index after the closing quote; 0 if there is no quoted string
   */
  public static int endOfQuoted(String text) {
    if (text.startsWith("`")) {
      return text.indexOf('`', 1) + 1;
    }
    if (!text.startsWith("\"")) {
      return 0;
    }
    for (int i = 1; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\') {
        i++;
      } else if (c == '"') {
        return i + 1;
      }
    }
    return 0;
  }

  /**
   * Reads a quoted string.
   *
   * @throws IllegalArgumentException if it has an escape that Go does not know
   */
  public static byte[] unquote(String quoted) {
    String inner = quoted.substring(1, quoted.length() - 1);
    if (quoted.startsWith("`")) {
      return RawText.bytes(inner);
    }
    ByteArrayOutputStream to = new ByteArrayOutputStream(inner.length());
    for (int i = 0; i < inner.length(); ) {
      if (inner.charAt(i) == '\\') {
        i = unescape(inner, i + 1, to);
      } else {
        int c = inner.codePointAt(i);
        to.writeBytes(RawText.bytes(Character.toString(c)));
        i += Character.charCount(c);
      }
    }
    return to.toByteArray();
  }

  /** Writes the character whose escape begins at {@code at}, and returns the index after it. */
  private static int unescape(String text, int at, ByteArrayOutputStream to) {
    char kind = at < text.length() ? text.charAt(at) : ' ';
    int plain = ESCAPED.indexOf(kind);
    if (plain >= 0) {
      to.write(PLAIN.charAt(plain));
      return at + 1;
    }
    boolean isOctal = kind >= '0' && kind <= '7';
    int digits = isOctal ? 3 : kind == 'x' ? 2 : kind == 'u' ? 4 : kind == 'U' ? 8 : 0;
    int from = isOctal ? at : at + 1;
    if (digits == 0 || from + digits > text.length()) {
      throw new IllegalArgumentException("invalid syntax");
    }
    int number = Integer.parseInt(text.substring(from, from + digits), isOctal ? 8 : 16);
    if (isOctal || kind == 'x') {
      to.write(number);
    } else {
      to.writeBytes(Character.toString(number).getBytes(StandardCharsets.UTF_8));
    }
    return from + digits;
  }

  /** A list as {@code %q} prints it. */
  public static String quoteAll(List<String> texts) {
    return "[" + String.join(" ", texts.stream().map(GoText::quote).toList()) + "]";
  }

  /** The name of a status code in grpc-go, such as {@code InvalidArgument}. */
  public static String name(EtcdError.Code code) {
    StringBuilder name = new StringBuilder();
    for (String word : code.name().replace("CANCELLED", "CANCELED").split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return code == EtcdError.Code.OK ? "OK" : name.toString();
  }

  /** A status as grpc-go prints it. Clients and scripts look for this text. */
  public static String status(EtcdError.Code code, String text) {
    return "rpc error: code = " + name(code) + " desc = " + text;
  }
}
