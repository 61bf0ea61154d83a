package io.quorate.tools.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * A table of figures as text. A ratio of rates or latencies is above 1 if Quorate is better; one of
 * CPU time, memory or starts is its share of what the other server needs.
 *
 * @param columns the headings; the first column has names, the others numbers
 * @param rows the cells
 */
record FigureTable(List<String> columns, List<List<String>> rows) {
  private static final String UNKNOWN = "–";

  /**
   * A figure of the cases.
   *
   * @param title its heading
   * @param figure its value
   * @param decimals the most decimals to show
   * @param isQuorateNumerator whether the ratio divides Quorate's figure by the other server's
   */
  private record Column(
      String title, ToDoubleFunction<Figures> figure, int decimals, boolean isQuorateNumerator) {}

  private static final List<Column> FIGURES =
      List.of(
          new Column("rate", Figures::rate, 0, true),
          new Column("p50", Figures::p50Millis, 2, false),
          new Column("p99", Figures::p99Millis, 2, false),
          new Column("CPU", Figures::cpuMicros, 1, true));

  /** Returns the table of all cases. */
  static FigureTable ofCases(Results results) {
    List<String> columns = new ArrayList<>(List.of("case"));
    for (Column each : FIGURES) {
      addColumns(columns, each.title(), results);
    }
    List<List<String>> rows = new ArrayList<>();
    for (Results.Row row : results.rows()) {
      List<Figures> medians = row.servers().stream().map(Results.Turns::median).toList();
      List<String> cells = new ArrayList<>(List.of(row.name()));
      for (Column each : FIGURES) {
        List<Double> figures = medians.stream().map(each.figure()::applyAsDouble).toList();
        addCells(cells, figures, each.decimals(), each.isQuorateNumerator());
      }
      rows.add(cells);
    }
    return new FigureTable(columns, rows);
  }

  /** Returns the table of the totals. */
  static FigureTable ofTotals(Results results) {
    List<String> columns = new ArrayList<>(List.of("total"));
    columns.addAll(results.servers());
    if (results.isComparison()) {
      columns.add("ratio");
    }
    List<List<String>> rows = new ArrayList<>();
    for (Results.Total total : results.totals()) {
      List<String> cells = new ArrayList<>(List.of(total.name()));
      addCells(cells, total.values(), 2, true);
      rows.add(cells);
    }
    return new FigureTable(columns, rows);
  }

  private static void addColumns(List<String> columns, String title, Results results) {
    if (results.isComparison()) {
      columns.add(title + ", " + results.servers().get(0));
      columns.add(results.servers().get(1));
      columns.add("ratio");
    } else {
      columns.add(title);
    }
  }

  private static void addCells(
      List<String> cells, List<Double> figures, int decimals, boolean isQuorateNumerator) {
    figures.forEach(each -> cells.add(number(each, decimals)));
    if (figures.size() > 1) {
      double theirs = figures.get(0);
      double ours = figures.get(1);
      double ratio = isQuorateNumerator ? ours / theirs : theirs / ours;
      cells.add(Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.2f", ratio) : UNKNOWN);
    }
  }

  /** Formats a number with at most this many decimals, and at most three or four digits. */
  static String number(double value, int decimalsMax) {
    if (!Double.isFinite(value)) {
      return UNKNOWN;
    }
    int fitting = value < 9.995 ? 2 : value < 99.95 ? 1 : 0;
    return String.format(Locale.ROOT, "%,." + Math.min(fitting, decimalsMax) + "f", value);
  }

  /** Returns the rates of a case in a line, {@code put-1: etcd 1,732/s, Quorate 2,095/s, 1.21}. */
  static String summary(Results.Row row, List<String> servers) {
    List<String> cells = new ArrayList<>();
    addCells(cells, row.servers().stream().map(each -> each.median().rate()).toList(), 0, true);
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      boolean hasFailed = row.servers().get(i).hasFailed();
      parts.add(servers.get(i) + " " + (hasFailed ? "failed" : cells.get(i) + "/s"));
    }
    parts.addAll(cells.subList(servers.size(), cells.size()));
    return row.name() + ": " + String.join(", ", parts);
  }

  /** Returns the table in Markdown. */
  String toMarkdown() {
    List<List<String>> all = new ArrayList<>(List.of(columns));
    all.add(Collections.nCopies(columns.size(), "---"));
    all.addAll(rows);
    StringBuilder text = new StringBuilder();
    all.forEach(row -> text.append("| ").append(String.join(" | ", row)).append(" |\n"));
    return text.toString();
  }
}
