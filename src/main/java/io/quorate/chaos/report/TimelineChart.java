package io.quorate.chaos.report;

import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.report.AnswerGaps.Gap;
import io.quorate.chaos.report.Legend.Item;
import io.quorate.chaos.report.LoadCharts.Band;
import io.quorate.chaos.report.SvgPicture.Anchor;
import io.quorate.chaos.report.TimeAxis.Mark;
import io.quorate.platform.html.Markup;
import io.quorate.platform.html.PageStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Draws load, leaders and faults over one time axis. */
final class TimelineChart {
  /** The shortest time without any answer that is shaded. */
  static final long SHADED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

  private static final double GUTTER = 62;
  private static final double SPACE = 18;

  private final RunStatistics statistics;
  private final List<String> kinds;

  /** Creates the chart. The kinds of faults are in the order of their numbers. */
  TimelineChart(RunStatistics statistics, List<String> kinds) {
    this.statistics = statistics;
    this.kinds = kinds;
  }

  /** Draws it. */
  void draw(Markup out, PictureSize size) {
    List<String> names = MemberLanes.names(statistics);
    TimeAxis axis = new TimeAxis(gutter(size, names), size.width() - 10, statistics.nanos());
    // The height is known only at the end, and the shades must be below everything else.
    Markup front = new Markup();
    SvgPicture drawn = new SvgPicture(front, size, "timeline");
    MemberLanes lanes = new MemberLanes(drawn, axis, kinds);
    List<Band> bands = new LoadCharts(drawn, axis, statistics).draw(0);
    double load = bands.get(bands.size() - 1).bottom();
    drawn.text(0, load + SPACE + 13, Anchor.START, "head", "leaders and faults by member");
    double end = lanes.draw(load + SPACE + 22, names, statistics);
    double labels = axis(drawn, axis, end);
    double height = Legend.draw(drawn, 0, size.width(), labels + 8, legend(drawn));
    if (lanes.omitted() > 0) {
      String leftOut = ReportText.count(lanes.omitted(), "fault") + " not drawn for lack of space";
      drawn.text(0, height + 12, Anchor.START, "soft", leftOut);
      height += Legend.LINE;
    }

    SvgPicture picture = new SvgPicture(out, size, "timeline");
    picture.begin(height + 2, "load, leaders and faults over time");
    picture.defineStripes(Math.min(PageStyle.COLOURS, kinds.size()));
    bands.forEach(each -> backdrop(picture, axis, each));
    backdrop(picture, axis, new Band(load + SPACE + 22, end));
    out.raw(front.page());
    if (size == PictureSize.WIDE) {
      columns(picture, axis, load);
    }
    picture.end();
  }

  private static double gutter(PictureSize size, List<String> names) {
    int longest = names.stream().mapToInt(each -> ReportText.name(each).length()).max().orElse(0);
    String widest = "m".repeat(Math.min(size.gutterChars(), longest));
    return Math.max(GUTTER, size.widthOf(widest) + 8);
  }

  /** Draws the vertical grid, and shades the times without answers. */
  private void backdrop(SvgPicture picture, TimeAxis axis, Band band) {
    double height = band.bottom() - band.top();
    double shaded = axis.left();
    for (Gap each : statistics.answerGaps().atLeast(SHADED_NANOS_MIN)) {
      double begin = Math.max(shaded, axis.x(each.span().begin()));
      double end = Math.max(axis.x(each.span().end()), axis.x(each.span().begin()) + 1);
      // Merges overlapping shades.
      if (end - begin >= 0.5) {
        picture.rect(begin, band.top(), end - begin, height, "gap");
        shaded = end;
      }
    }
    for (Mark each : axis.marks(picture.size())) {
      double x = axis.x(each.at());
      picture.line(x, band.top(), x, band.bottom(), "grid");
    }
  }

  /** Draws the axis at {@code top}, and returns the bottom of its labels. */
  static double axis(SvgPicture picture, TimeAxis axis, double top) {
    picture.line(axis.left(), top, axis.right(), top, "axis");
    for (Mark each : axis.marks(picture.size())) {
      double half = picture.size().widthOf(each.label()) / 2;
      if (axis.x(each.at()) + half <= picture.size().width()) {
        picture.text(axis.x(each.at()), top + 17, Anchor.MIDDLE, "soft", each.label());
      }
    }
    picture.text(axis.right(), top + 34, Anchor.END, "soft", axis.unit());
    return top + 40;
  }

  private List<Item> legend(SvgPicture picture) {
    List<Item> items = new ArrayList<>();
    items.add(Item.area("leads", "leads, with its term"));
    String length = ReportText.duration(SHADED_NANOS_MIN);
    items.add(Item.area("gap shown", "no answer for " + length + " or more"));
    if (statistics.faults().stream().anyMatch(each -> !each.isProven())) {
      items.add(
          new Item(
              "u0", picture.stripes(0), false, "striped: a fault without proof of its effect"));
    }
    for (int i = 0; i < kinds.size(); i++) {
      items.add(
          Item.area("f" + i % PageStyle.COLOURS, (i + 1) + " " + ReportText.name(kinds.get(i))));
    }
    return items;
  }

  /** Draws an invisible column for each bucket, with its numbers as a tooltip. */
  private void columns(SvgPicture picture, TimeAxis axis, double bottom) {
    List<OperationStatistics> perBucket = statistics.buckets().statistics();
    long width = statistics.buckets().widthNanos();
    for (int i = 0; i < perBucket.size(); i++) {
      double x = axis.x(i * width);
      picture
          .out()
          .open(
              "rect",
              "class",
              "column",
              "x",
              x,
              "y",
              20,
              "width",
              axis.x((i + 1) * width) - x,
              "height",
              bottom - 20);
      picture.out().element("title", numbers(perBucket.get(i), i * width, width)).close();
    }
  }

  private static String numbers(OperationStatistics statistics, long from, long width) {
    String counts =
        ReportText.clock(from)
            + " to "
            + ReportText.clock(from + width)
            + ": "
            + ReportText.count(statistics.count(OperationOutcome.DONE))
            + " done, "
            + ReportText.count(statistics.count(OperationOutcome.REFUSED))
            + " refused, "
            + ReportText.count(statistics.count(OperationOutcome.UNKNOWN))
            + " unknown";
    Histogram latencies = statistics.latencies();
    return latencies.getTotalCount() == 0
        ? counts
        : counts
            + "; median "
            + ReportText.duration(latencies.getValueAtPercentile(50))
            + ", 99 of 100 "
            + ReportText.duration(latencies.getValueAtPercentile(99))
            + ", longest "
            + ReportText.duration(latencies.getMaxValue());
  }
}
