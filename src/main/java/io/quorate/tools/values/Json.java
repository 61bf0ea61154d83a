package io.quorate.tools.values;

import io.quorate.base.GoText;
import io.quorate.base.RawText;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and indents JSON of RFC 8259, without ever converting a number. */
final class Json {
  static final int DEPTH_MAX = 200;

  private static final String SPACE = " \t\r\n";
  private static final String LETTERS = "bfnrt\"\\/";
  private static final String ESCAPED = "\b\f\n\r\t\"\\/";
  private static final Pattern LITERAL =
      Pattern.compile("true|false|null|-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][-+]?[0-9]++)?");

  private final String text;
  private final Matcher literal;
  private int at;

  private Json(String text) {
    this.text = text;
    this.literal = LITERAL.matcher(text);
  }

  /** The tree of a {@link RawText}; null unless it is JSON within {@link #DEPTH_MAX}. */
  static @Nullable Object read(String text) {
    Json json = new Json(text);
    try {
      Object tree = json.value(0);
      json.skipSpace();
      return json.at == text.length() && RawText.isUtf8(text) ? tree : null;
    } catch (IllegalArgumentException notJson) {
      return null;
    }
  }

  /**
   * Indents a text that {@link #read} accepts. Only white space changes, and characters that do not
   * print become escapes of the same meaning.
   */
  static void indent(String text, Lines to) {
    Json json = new Json(text);
    int level = 0;
    for (json.skipSpace(); json.at < text.length(); json.skipSpace()) {
      int from = json.at;
      char c = json.next();
      switch (c) {
        case '{', '[' -> {
          char end = c == '{' ? '}' : ']';
          to.add(String.valueOf(c));
          if (json.skip(end)) {
            to.add(String.valueOf(end));
          } else {
            to.next(++level);
          }
        }
        case '}', ']' -> to.next(--level).add(String.valueOf(c));
        case ',' -> to.add(",").next(level);
        case ':' -> to.add(": ");
        case '"' -> {
          json.restOfString();
          text.substring(from, json.at).codePoints().forEach(point -> to.add(printable(point)));
        }
        default -> to.add(String.valueOf(c));
      }
    }
  }

  private static String printable(int point) {
    if (GoText.isPrintable(point)) {
      return Character.toString(point);
    }
    StringBuilder escapes = new StringBuilder();
    for (char c : Character.toChars(point)) {
      escapes.append("\\u").append(HexFormat.of().toHexDigits(c));
    }
    return escapes.toString();
  }

  private Object value(int depth) {
    require(depth <= DEPTH_MAX);
    if (skip('{')) {
      Map<String, Object> fields = new LinkedHashMap<>();
      while (!skip('}')) {
        require((fields.isEmpty() || skip(',')) && skip('"'));
        String name = restOfString();
        require(skip(':'));
        fields.put(name, value(depth + 1));
      }
      return fields;
    }
    if (skip('[')) {
      List<Object> items = new ArrayList<>();
      while (!skip(']')) {
        require(items.isEmpty() || skip(','));
        items.add(value(depth + 1));
      }
      return items;
    }
    if (skip('"')) {
      return restOfString();
    }
    require(literal.region(at, text.length()).lookingAt());
    at = literal.end();
    return new Literal(literal.group());
  }

  private String restOfString() {
    StringBuilder string = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      require(c >= ' ');
      string.append(c == '\\' ? restOfEscape() : c);
    }
    return string.toString();
  }

  private char restOfEscape() {
    char letter = next();
    if (letter == 'u') {
      return (char) HexFormat.fromHexDigits("" + next() + next() + next() + next());
    }
    require(LETTERS.indexOf(letter) >= 0);
    return ESCAPED.charAt(LETTERS.indexOf(letter));
  }

  private char next() {
    require(at < text.length());
    return text.charAt(at++);
  }

  /** Passes white space, and then {@code c} if it follows. */
  private boolean skip(char c) {
    skipSpace();
    boolean follows = at < text.length() && text.charAt(at) == c;
    at += follows ? 1 : 0;
    return follows;
  }

  private void skipSpace() {
    while (at < text.length() && SPACE.indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("not JSON");
    }
  }
}
