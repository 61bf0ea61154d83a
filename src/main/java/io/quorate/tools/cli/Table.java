package io.quorate.tools.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A table, as etcdctl and etcdutl draw it.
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

  /** A line for each row, with commas between its cells. */
  public List<String> plainLines() {
    return rows.stream().map(row -> String.join(", ", row)).toList();
  }

  /** The lines of the table with its borders. */
  public List<String> drawnLines() {
    List<String> lines = new ArrayList<>();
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
    lines.add("┌" + between.replace('+', '┬') + "┐");
    lines.add(centered(widths));
    if (!rows.isEmpty()) {
      lines.add("├" + between.replace('+', '┼') + "┤");
    }
    rows.forEach(row -> lines.add(toTheRight(row, widths)));
    lines.add("└" + between.replace('+', '┴') + "┘");
    return lines;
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
