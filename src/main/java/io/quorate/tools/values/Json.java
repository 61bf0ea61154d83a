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
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Reads and indents JSON of RFC 8259, without ever converting a number. */
final class Json {
  static final int DEPTH_MAX = 200;

  private static final JsonFactory PARSERS =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNumberLength(Values.VALUE_BYTES_MAX)
                  .maxNameLength(Values.VALUE_BYTES_MAX)
                  .build())
          .build();

  /** A string, an empty object or list, or any other character. */
  private static final Pattern TOKEN =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\{\\s*+}|\\[\\s*+]|\\S");

  private Json() {}

  /** The tree of a {@link RawText}; null unless it is JSON within {@link #DEPTH_MAX}. */
  static @Nullable Object read(String text) {
    try (JsonParser in = PARSERS.createParser(ObjectReadContext.empty(), text)) {
      Object tree = in.nextToken() == null ? null : value(in);
      return in.nextToken() == null && RawText.isUtf8(text) ? tree : null;
    } catch (JacksonException notJson) {
      return null;
    }
  }

  private static Object value(JsonParser in) {
    if (in.isExpectedStartObjectToken()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (String name = in.nextName(); name != null; name = in.nextName()) {
        in.nextToken();
        fields.put(name, value(in));
      }
      return fields;
    }
    if (in.isExpectedStartArrayToken()) {
      List<Object> items = new ArrayList<>();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        items.add(value(in));
      }
      return items;
    }
    return in.hasToken(JsonToken.VALUE_STRING) ? in.getString() : new Literal(in.getString());
  }

  /**
   * Indents a text that {@link #read} accepts. Only white space changes, and characters that do not
   * print become escapes of the same meaning.
   */
  static void indent(String text, Lines to) {
    int level = 0;
    for (Matcher tokens = TOKEN.matcher(text); tokens.find(); ) {
      String token = tokens.group();
      switch (token) {
        case "{", "[" -> to.add(token).next(++level);
        case "}", "]" -> to.next(--level).add(token);
        case "," -> to.add(",").next(level);
        case ":" -> to.add(": ");
        default ->
            (token.startsWith("\"") ? token : token.replaceAll("\\s", ""))
                .codePoints()
                .forEach(point -> to.add(printable(point)));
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
}
