package io.quorate.tools.values;

import io.quorate.base.GoText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Writes a tree as YAML in the style of kubectl, and recognizes YAML by its look. */
final class Yaml {
  /** What may begin a line of a document that is not indented. */
  private static final Pattern OUTER_LINE =
      Pattern.compile("(---|-|[\\w\"'][\\w\"'./-]*+:)(\\s|$)");

  /** Strings that YAML 1.1 or 1.2 reads as something else: words, numbers and times. */
  private static final Pattern OTHER_TYPE =
      Pattern.compile(
          "(?i)|y|n|yes|no|on|off|true|false|null|~|=|<<|[-+]?\\.(inf|nan)"
              + "|[-+]?0[xob][0-9a-f_]++"
              + "|[-+]?(?=[._]*+[0-9]|\\._)[0-9_:]*+\\.?[0-9_]*+(e[-+]?[0-9]++)?"
              + "|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([t ].*+)?");

  /** What has a meaning in a string without quotes. */
  private static final Pattern SYNTAX =
      Pattern.compile("^([ ?:,\\[\\]{}#&*!|>'\"%@`]|-( |$)|---|\\.\\.\\.)|: | #|[ :]$");

  private Yaml() {}

  /** Whether a text has several lines, of which the outer ones are all keys or items. */
  static boolean resembles(String text) {
    return text.lines().filter(line -> !line.isBlank()).limit(2).count() == 2
        && text.lines().anyMatch(line -> OUTER_LINE.matcher(line).lookingAt())
        && text.lines()
            .filter(line -> !line.isEmpty() && " #".indexOf(line.charAt(0)) < 0)
            .allMatch(line -> OUTER_LINE.matcher(line).lookingAt());
  }

  /** Writes {@code tree}, with the keys of its maps sorted. */
  static void write(Object tree, Lines to) {
    write(tree, 0, to);
  }

  /** Continues the present line; further lines begin at {@code level}. */
  private static void write(Object node, int level, Lines to) {
    if (node instanceof Map<?, ?> fields) {
      writeFields(fields, level, to);
    } else if (node instanceof List<?> items) {
      to.add(items.isEmpty() ? "[]" : "");
      for (int i = 0; i < items.size(); i++) {
        (i == 0 ? to : to.next(level)).add("- ");
        write(items.get(i), level + 1, to);
      }
    } else if (node instanceof Literal literal) {
      to.add(literal.text());
    } else {
      writeString(node.toString(), level, to);
    }
  }

  private static void writeFields(Map<?, ?> fields, int level, Lines to) {
    to.add(fields.isEmpty() ? "{}" : "");
    boolean isFirst = true;
    for (Map.Entry<?, ?> field : new TreeMap<>(fields).entrySet()) {
      (isFirst ? to : to.next(level)).add(scalar(field.getKey().toString())).add(":");
      isFirst = false;
      Object value = field.getValue();
      if (value instanceof List<?> items && !items.isEmpty()) {
        write(value, level, to.next(level));
      } else if (value instanceof Map<?, ?> inner && !inner.isEmpty()) {
        write(value, level + 1, to.next(level + 1));
      } else {
        write(value, level + 1, to.add(" "));
      }
    }
  }

  private static void writeString(String text, int level, Lines to) {
    boolean isBlock =
        text.contains("\n")
            && !Character.isWhitespace(text.charAt(0))
            && !text.endsWith("\n\n")
            && text.codePoints().allMatch(c -> c == '\n' || c == '\t' || GoText.isPrintable(c));
    if (isBlock) {
      to.add(text.endsWith("\n") ? "|" : "|-");
      text.lines().forEach(line -> to.next(line.isEmpty() ? 0 : level).add(line));
    } else {
      to.add(scalar(text));
    }
  }

  /** YAML knows all escapes of Go. */
  private static String scalar(String text) {
    boolean isPlain =
        text.codePoints().allMatch(GoText::isPrintable)
            && !OTHER_TYPE.matcher(text).matches()
            && !SYNTAX.matcher(text).find();
    return isPlain ? text : GoText.quote(text);
  }
}
