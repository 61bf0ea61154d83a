package io.quorate.tools.ctl.flags;

import io.quorate.base.GoText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The table of flags in the help, with one line for each. */
public final class FlagUsage {
  private FlagUsage() {}

  /** Formats flags in the given order; each line ends with a line feed. */
  public static String of(Collection<Flag> flags) {
    List<String> names = new ArrayList<>();
    int width = 0;
    for (Flag flag : flags) {
      String start = flag.letter().isEmpty() ? "      --" : "  -" + flag.letter() + ", --";
      String label = flag.kind().label();
      String name = start + flag.name() + (label.isEmpty() ? "" : " " + label);
      names.add(name);
      width = Math.max(width, name.length());
    }
    StringBuilder lines = new StringBuilder();
    int at = 0;
    for (Flag flag : flags) {
      String name = names.get(at++);
      lines.append(name).append(" ".repeat(width - name.length() + 3)).append(flag.description());
      lines.append(initial(flag)).append('\n');
    }
    return lines.toString();
  }

  private static String initial(Flag flag) {
    String value = flag.initial();
    if (value.isEmpty() || value.equals("0") || value.equals("false")) {
      return "";
    }
    return switch (flag.kind()) {
      case TEXT -> " (default " + GoText.quote(value) + ")";
      case LIST -> " (default [" + value + "])";
      default -> " (default " + value + ")";
    };
  }
}
