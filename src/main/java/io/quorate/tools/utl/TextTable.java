package io.quorate.tools.utl;

import java.util.List;

/** Formats a table with one row exactly like {@code etcdutl}. */
final class TextTable {
  private TextTable() {}

  /** The table, without a final line feed. */
  static String of(List<String> headers, List<String> row) {
    StringBuilder header = new StringBuilder("│");
    StringBuilder values = new StringBuilder("│");
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < row.size(); i++) {
      String name = headers.get(i);
      String value = row.get(i);
      int width = Math.max(name.length(), value.length());
      int before = (width - name.length()) / 2;
      header.append(' ').append(" ".repeat(before)).append(name);
      header.append(" ".repeat(width - name.length() - before)).append(" │");
      values.append(' ').append(" ".repeat(width - value.length())).append(value).append(" │");
      lines.append(lines.isEmpty() ? "" : " ").append("─".repeat(width + 2));
    }
    return String.join(
        "\n",
        "┌" + lines.toString().replace(' ', '┬') + "┐",
        header.toString(),
        "├" + lines.toString().replace(' ', '┼') + "┤",
        values.toString(),
        "└" + lines.toString().replace(' ', '┴') + "┘");
  }
}
