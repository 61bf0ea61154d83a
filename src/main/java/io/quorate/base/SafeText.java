package io.quorate.base;

import java.util.Locale;

/** Makes untrusted text safe to show, in a page or on a terminal. */
public final class SafeText {
  private SafeText() {}

  /** Truncates a text to {@code max} characters, including the ellipsis. */
  public static String truncate(String text, int max) {
    if (text.length() <= max) {
      return text;
    }
    int end = Math.max(0, max - 1);
    if (end > 0 && Character.isHighSurrogate(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(0, end) + "…";
  }

  /**
   * Escapes invisible characters: control characters, direction marks and unpaired surrogates. The
   * result is legal in XML.
   */
  public static String escapeInvisible(String text) {
    if (text.chars().allMatch(each -> each >= ' ' && each < 0x7f)) {
      return text;
    }
    StringBuilder seen = new StringBuilder();
    text.codePoints().forEach(each -> seen.append(escapeInvisible(each)));
    return seen.toString();
  }

  private static String escapeInvisible(int codePoint) {
    return switch (codePoint) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default ->
          GoText.isPrintable(codePoint) || Character.getType(codePoint) == Character.SPACE_SEPARATOR
              ? Character.toString(codePoint)
              : String.format(Locale.ROOT, "\\u{%x}", codePoint);
    };
  }
}
