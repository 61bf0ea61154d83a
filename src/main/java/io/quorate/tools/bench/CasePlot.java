package io.quorate.tools.bench;

import io.quorate.platform.html.Markup;
import java.util.List;
import java.util.stream.Stream;

/**
 * The plot of a case: a bar for the rate of each server, and below them its latencies by
 * percentile, as HdrHistogram plots them.
 */
final class CasePlot {
  private static final double WIDTH = 340;
  private static final double HEIGHT = 250;

  private static final double BAR_HEIGHT = 15;
  private static final double BAR_STEP = 20;
  private static final double BAR_WIDTH_MAX = 240;

  private static final double LEFT = 52;
  private static final double RIGHT = WIDTH - 22;
  private static final double TOP = 62;
  private static final double BOTTOM = HEIGHT - 24;

  /** The end of the percentile axis: 99.9 %, three nines. */
  private static final double NINES_MAX = 3;

  private static final int POINTS = 120;

  /** The units of the latency axis, each a thousand times the one before. */
  private static final List<String> UNITS = List.of("ns", "µs", "ms", "s");

  /** A label of the percentile axis, and the share of slower requests there. */
  private record Tick(String text, double slower) {}

  private static final List<Tick> TICKS =
      List.of(
          new Tick("0", 1),
          new Tick("50 %", 0.5),
          new Tick("90 %", 0.1),
          new Tick("99 %", 0.01),
          new Tick("99.9 %", 0.001));

  private final Markup out;
  private final Results.Row row;
  private final int lowestDecade;
  private final int highestDecade;

  CasePlot(Markup out, Results.Row row) {
    this.out = out;
    this.row = row;
    double least = completed().mapToDouble(each -> nanos(each, 1)).min().orElse(1);
    double most = completed().mapToDouble(each -> nanos(each, 0.001)).max().orElse(1);
    this.lowestDecade = (int) Math.floor(Math.log10(least));
    this.highestDecade = Math.max(lowestDecade + 1, (int) Math.ceil(Math.log10(most)));
  }

  private Stream<Results.Turns> completed() {
    return row.servers().stream().filter(each -> !each.hasFailed());
  }

  /** Returns a style of a server. Quorate is the last one, and always has the same colour. */
  static String style(String name, int server, int servers) {
    return name + (servers == 1 ? 1 : server);
  }

  /** Returns the latency that all but a share of the answers were within. */
  private static double nanos(Results.Turns turns, double slower) {
    return Math.max(1, turns.latencies().getValueAtPercentile(100 * (1 - slower)));
  }

  void draw() {
    out.line().open("div").element("h3", row.name()).element("p", row.meaning(), "class", "note");
    out.open(
        "svg",
        "viewBox",
        "0 0 " + (int) WIDTH + " " + (int) HEIGHT,
        "font-size",
        12,
        "role",
        "img",
        "aria-label",
        "rate and latencies of " + row.name());
    bars();
    axes();
    for (int i = 0; i < row.servers().size(); i++) {
      if (!row.servers().get(i).hasFailed()) {
        curve(row.servers().get(i), style("curve", i, row.servers().size()));
      }
    }
    out.close().close().line();
  }

  private void bars() {
    double most = completed().mapToDouble(each -> each.median().rate()).max().orElse(1);
    for (int i = 0; i < row.servers().size(); i++) {
      double y = i * BAR_STEP;
      if (row.servers().get(i).hasFailed()) {
        text(0, y + BAR_HEIGHT - 3, "start", "failed");
        continue;
      }
      double rate = row.servers().get(i).median().rate();
      double width = Math.max(1, BAR_WIDTH_MAX * rate / most);
      String style = style("bar", i, row.servers().size());
      out.emptyElement(
          "rect", "x", 0, "y", y, "width", width, "height", BAR_HEIGHT, "class", style);
      text(width + 6, y + BAR_HEIGHT - 3, "start", FigureTable.number(rate, 0) + "/s");
    }
  }

  private void axes() {
    for (int decade = lowestDecade; decade <= highestDecade; decade++) {
      double y = y(Math.pow(10, decade));
      line(LEFT, y, RIGHT, y);
      text(LEFT - 6, y + 4, "end", decade(decade));
    }
    for (Tick each : TICKS) {
      line(x(each.slower()), TOP, x(each.slower()), BOTTOM);
      text(x(each.slower()), BOTTOM + 16, "middle", each.text());
    }
  }

  /** Formats a power of ten in nanoseconds, {@code 10 ms}. */
  static String decade(int exponent) {
    int unit = Math.min(exponent / 3, UNITS.size() - 1);
    return "1" + "0".repeat(exponent - 3 * unit) + " " + UNITS.get(unit);
  }

  private void curve(Results.Turns turns, String style) {
    StringBuilder path = new StringBuilder();
    for (int i = 0; i <= POINTS; i++) {
      double slower = Math.pow(10, -NINES_MAX * i / POINTS);
      path.append(i == 0 ? 'M' : 'L').append(Markup.number(x(slower))).append(' ');
      path.append(Markup.number(y(nanos(turns, slower))));
    }
    out.emptyElement("path", "class", style, "d", new Markup.RawText(path.toString()));
  }

  private static double x(double slower) {
    return LEFT + (RIGHT - LEFT) * -Math.log10(slower) / NINES_MAX;
  }

  private double y(double nanos) {
    double part = (Math.log10(nanos) - lowestDecade) / (highestDecade - lowestDecade);
    return BOTTOM - (BOTTOM - TOP) * part;
  }

  private void line(double x1, double y1, double x2, double y2) {
    String path =
        "M"
            + Markup.number(x1)
            + " "
            + Markup.number(y1)
            + "L"
            + Markup.number(x2)
            + " "
            + Markup.number(y2);
    out.emptyElement("path", "class", "grid", "d", new Markup.RawText(path));
  }

  private void text(double x, double y, String anchor, String text) {
    out.element("text", text, "x", x, "y", y, "text-anchor", anchor, "class", "soft");
  }
}
