package io.quorate.tools.ctl.output;

import java.util.List;
import java.util.Locale;

/**
 * A table, as etcdctl draws it.
 *
 * @param headers the names of the columns
 * @param rows the cells of each row
 */
public record Table(List<String> headers, List<List<String>> rows) {
  /** Copies the lists. */
  public Table {
    headers = headers.stream().map(Table::title).toList();
    rows = List.copyOf(rows);
  }

  private static String title(String name) {
    return name.replace('_', ' ').toUpperCase(Locale.ROOT);
  }

  /** Prints each row as a line, with commas between its cells. */
  void printLines(Output to) {
    rows.forEach(row -> to.line(String.join(", ", row)));
  }

  /** Draws the table. */
  void print(Output to) {
    int[] widths = new int[headers.size()];
    StringBuilder border = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      widths[i] = width(headers.get(i));
      for (List<String> row : rows) {
        widths[i] = Math.max(widths[i], width(row.get(i)));
      }
      border.append(i == 0 ? "" : "+").append("─".repeat(widths[i] + 2));
    }
    String between = border.toString();
    to.line("┌" + between.replace('+', '┬') + "┐");
    to.line(centered(widths));
    if (!rows.isEmpty()) {
      to.line("├" + between.replace('+', '┼') + "┤");
    }
    rows.forEach(row -> to.line(toTheRight(row, widths)));
    to.line("└" + between.replace('+', '┴') + "┘");
  }

  private String centered(int[] widths) {
    StringBuilder line = new StringBuilder("│");
    for (int i = 0; i < widths.length; i++) {
      int blanks = widths[i] - width(headers.get(i));
      line.append(" ".repeat(1 + blanks / 2)).append(headers.get(i));
      line.append(" ".repeat(1 + blanks - blanks / 2)).append("│");
    }
    return line.toString();
  }

  private static String toTheRight(List<String> row, int[] widths) {
    StringBuilder line = new StringBuilder("│");
    for (int i = 0; i < widths.length; i++) {
      line.append(" ".repeat(1 + widths[i] - width(row.get(i)))).append(row.get(i)).append(" │");
    }
    return line.toString();
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }
}
