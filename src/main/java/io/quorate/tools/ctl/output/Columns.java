package io.quorate.tools.ctl.output;

import java.util.ArrayList;
import java.util.List;

/**
 * A table without borders, which can be printed in parts. The last column holds a name of any
 * length; the others are aligned to the right, and widen if a later part needs it.
 */
public final class Columns {
  /** A longer cell shifts only its own row. */
  private static final int WIDTH_CHARS_MAX = 40;

  private final Output to;
  private final int[] widths;
  private final List<List<String>> rows = new ArrayList<>();
  private List<String> unprintedTitles;

  /** A table that prints its titles above the first row, and nothing if there is none. */
  public Columns(Output to, String... titles) {
    this.to = to;
    this.widths = new int[titles.length - 1];
    this.unprintedTitles = List.of(titles);
  }

  /** Adds a row, with one cell for each title. */
  public void add(String... cells) {
    if (!unprintedTitles.isEmpty()) {
      rows.add(unprintedTitles);
      unprintedTitles = List.of();
    }
    rows.add(List.of(cells));
  }

  /** Prints the rows that were added since the last call. */
  public void print() {
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], Math.min(row.get(i).length(), WIDTH_CHARS_MAX));
      }
    }
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        to.print(" ".repeat(Math.max(0, widths[i] - row.get(i).length())) + row.get(i) + "  ");
      }
      to.line(row.get(widths.length));
    }
    rows.clear();
    to.flush();
  }
}
