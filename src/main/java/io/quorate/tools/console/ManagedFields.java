package io.quorate.tools.console;

import io.quorate.tools.values.Decoded;
import java.util.regex.Pattern;

/** Folds {@code metadata.managedFields}, which is often longer than the rest of an object. */
final class ManagedFields {
  private static final Pattern IN_YAML =
      Pattern.compile("(?s)(?<=\n  managedFields:)\n  - .*?(?=\n(?!  [ -])|\\z)");
  private static final Pattern IN_JSON =
      Pattern.compile("(?s)(?<=\n    \"managedFields\": \\[)\n.*?(\n    (?=])|\\z)");

  private ManagedFields() {}

  /** The text of a value, with one line for these fields if it has any. */
  static String folded(Decoded value) {
    return switch (value.format()) {
      case KUBERNETES, YAML -> IN_YAML.matcher(value.text()).replaceFirst(" # folded");
      case JSON -> IN_JSON.matcher(value.text()).replaceFirst(" … folded ");
      default -> value.text();
    };
  }
}
