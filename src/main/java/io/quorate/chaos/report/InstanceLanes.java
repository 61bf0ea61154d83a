package io.quorate.chaos.report;

import io.quorate.base.SafeText;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.report.ApplicationReport.Hold;
import io.quorate.chaos.report.SvgPicture.Anchor;
import io.quorate.platform.html.Markup;
import io.quorate.platform.html.PageStyle;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Draws the faults, the calls of each instance, and the holders of each lock over one time axis.
 */
record InstanceLanes(History history, List<Hold> holds, List<String> instances, long nanos) {
  private static final int LOCKS_MAX = 32;
  private static final int BARS_MAX = 200;
  private static final double LANE = 20;

  private record Bar(Span span, String style, String text) {}

  void draw(Markup out) {
    Map<String, List<Bar>> lanes = new LinkedHashMap<>();
    lanes.put(
        "faults",
        history.of(Fact.Fault.class).stream()
            .map(fault ->
                new Bar(
                    fault.span(),
                    fault.isProven() ? "refused" : "gap",
                    fault.kind() + " " + String.join(", ", fault.targets())))
            .toList());
    instances.forEach(instance -> lanes.put("calls " + instance, calls(instance)));
    holds.stream()
        .map(Hold::lock)
        .distinct()
        .sorted()
        .limit(LOCKS_MAX)
        .forEach(lock ->
            lanes.put(
                lock,
                holds.stream()
                    .filter(hold -> hold.lock().equals(lock))
                    .map(hold -> new Bar(hold.span(), style(hold.instance()), hold.instance()))
                    .toList()));
    out.open("figure");
    for (PictureSize size : PictureSize.values()) {
      SvgPicture picture = new SvgPicture(out, size, "instances");
      double gutter = size.widthOf("m".repeat(size.gutterChars())) + 8;
      TimeAxis axis = new TimeAxis(gutter, size.width() - 10, Math.max(1, nanos));
      picture.begin(lanes.size() * LANE + 42, "faults, calls and locks over time");
      double top = 0;
      for (Map.Entry<String, List<Bar>> lane : lanes.entrySet()) {
        picture.text(
            0,
            top + 13,
            Anchor.START,
            "name",
            SafeText.truncate(tail(lane.getKey(), size.gutterChars()), size.gutterChars()));
        for (Bar bar : lane.getValue().stream().limit(BARS_MAX).toList()) {
          draw(picture, axis, top, bar);
        }
        top += LANE;
      }
      TimelineChart.axis(picture, axis, top);
      picture.end();
    }
    out.element("output", "", "id", "pointed").close();
    out.note(
        "each instance has a color, for the times in which its calls succeeded and for its locks");
  }

  private static void draw(SvgPicture picture, TimeAxis axis, double top, Bar bar) {
    double left = axis.x(bar.span().begin());
    double width = Math.max(1, axis.width(bar.span()) - 0.5);
    picture.out().open("g").element("title", ReportText.name(bar.text()));
    picture.rect(left, top, width, LANE - 3, bar.style());
    if (picture.size().widthOf(bar.text()) + 4 < width) {
      picture.text(left + 2, top + 13, Anchor.START, "leadtext", bar.text());
    }
    picture.out().close();
  }

  /** The names of locks differ at their end. */
  private static String tail(String name, int chars) {
    return name.length() <= chars ? name : "…" + name.substring(name.length() - chars + 1);
  }

  private String style(String instance) {
    return "k" + Math.floorMod(instances.indexOf(instance), PageStyle.COLOURS);
  }

  /** Joins calls that follow each other closely. */
  private List<Bar> calls(String instance) {
    List<Bar> bars = new ArrayList<>();
    for (Fact.Call call : history.of(Fact.Call.class)) {
      if (call.instance().equals(instance)
          && call.outcome() == OperationOutcome.DONE
          && !call.isLate()) {
        long at = call.span().end();
        boolean joins = !bars.isEmpty() && at - bars.getLast().span().end() <= nanos / BARS_MAX;
        bars.add(
            new Bar(
                new Span(joins ? bars.removeLast().span().begin() : at, at),
                style(instance),
                instance));
      }
    }
    return bars;
  }
}
