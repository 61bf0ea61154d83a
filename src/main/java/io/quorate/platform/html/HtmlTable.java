package io.quorate.platform.html;

import java.util.List;

/**
 * Writes an HTML table. On narrow screens the style shows each row as a block, so each cell
 * contains the name of its column.
 */
public final class HtmlTable {
  private final Markup out;
  private final List<Column> columns;
  private int next;

  /**
   * A column.
   *
   * @param name its heading
   * @param style {@code number} for right-aligned numbers; else empty
   */
  public record Column(String name, String style) {
    public static Column text(String name) {
      return new Column(name, "");
    }

    public static Column number(String name) {
      return new Column(name, "number");
    }
  }

  /** Begins a table with these columns. */
  public HtmlTable(Markup out, Column... columns) {
    this.out = out;
    this.columns = List.of(columns);
    out.line().open("table").open("thead").open("tr");
    for (Column each : columns) {
      out.element("th", each.name(), "class", each.style(), "scope", "col");
    }
    out.close().close().open("tbody");
  }

  /** Adds a cell, in a new row if the last one is full. */
  public HtmlTable cell(String style, String text) {
    if (next == 0) {
      out.line().open("tr");
    }
    Column column = columns.get(next++);
    String both = (column.style() + " " + style).strip();
    out.element("td", text, "class", both, "data-name", column.name());
    if (next == columns.size()) {
      out.close();
      next = 0;
    }
    return this;
  }

  /** Adds a cell without a style. */
  public HtmlTable cell(String text) {
    return cell("", text);
  }

  /** Ends the table. The last row must be full. */
  public void end() {
    out.close().close().line();
  }
}
