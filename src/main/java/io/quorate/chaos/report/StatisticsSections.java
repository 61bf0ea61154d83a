package io.quorate.chaos.report;

import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.report.AnswerGaps.Gap;
import io.quorate.chaos.report.LeaderTerms.LeaderTerm;
import io.quorate.platform.html.HtmlTable;
import io.quorate.platform.html.HtmlTable.Column;
import io.quorate.platform.html.Markup;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.HdrHistogram.Histogram;

/** The sections of the page with the timeline, the faults and the workloads. */
final class StatisticsSections {
  private final Markup out;
  private final RunStatistics statistics;
  private final List<FaultStatistics> kinds;

  StatisticsSections(Markup out, RunStatistics statistics, List<FaultStatistics> kinds) {
    this.out = out;
    this.statistics = statistics;
    this.kinds = kinds;
  }

  /** Writes the three sections. */
  void write() {
    timeline();
    faults();
    workloads();
  }

  private void timeline() {
    out.section("timeline", "Timeline");
    TimelineChart timeline =
        new TimelineChart(statistics, kinds.stream().map(FaultStatistics::kind).toList());
    out.open("figure");
    for (PictureSize each : PictureSize.values()) {
      timeline.draw(out, each);
    }
    out.element("output", "", "id", "pointed").close();
    out.note(leaders(statistics) + "; " + answerGaps(statistics));
    out.note("an operation counts at the time of its answer or its timeout");
    out.close();
  }

  /** Describes how long there was a known leader after the startup, and the number of terms. */
  static String leaders(RunStatistics statistics) {
    List<LeaderTerm> leaderTerms = statistics.leaderTerms();
    if (leaderTerms.isEmpty()) {
      return "no leader was known";
    }
    Set<Long> terms = new HashSet<>();
    long led = 0;
    for (LeaderTerm each : leaderTerms) {
      terms.add(each.term());
      led += each.span().end() - each.span().begin();
    }
    long sinceFirstLeader = statistics.nanos() - leaderTerms.get(0).span().begin();
    double part = 100.0 * led / Math.max(1, sinceFirstLeader);
    return String.format(
        Locale.ROOT,
        "a leader was known for %.1f %% of the time, in %s",
        part,
        ReportText.count(terms.size(), "term"));
  }

  /** Describes how long nobody got an answer. */
  static String answerGaps(RunStatistics statistics) {
    List<Gap> gaps = statistics.answerGaps().atLeast(TimelineChart.SHADED_NANOS_MIN);
    String least = ReportText.duration(TimelineChart.SHADED_NANOS_MIN);
    if (gaps.isEmpty()) {
      return "no time without an answer reached " + least;
    }
    long all = gaps.stream().mapToLong(Gap::nanos).sum();
    long longest = gaps.stream().mapToLong(Gap::nanos).max().orElse(0);
    return "no client got an answer for "
        + least
        + " or more "
        + ReportText.count(gaps.size(), "time")
        + ", "
        + ReportText.duration(all)
        + " together, "
        + ReportText.duration(longest)
        + " at the longest";
  }

  private void faults() {
    out.section("faults", "Faults");
    if (kinds.isEmpty()) {
      out.note("none was done").close();
      return;
    }
    out.note(
        "a silence is a time without an answer to a write; each fault counts with the longest one"
            + " that began during the fault, or the part after its beginning");
    HtmlTable table =
        new HtmlTable(
            out,
            Column.text("kind"),
            Column.number("times"),
            Column.number("proven"),
            Column.number("total time"),
            Column.number("longest silence"),
            Column.number("median silence"));
    for (int i = 0; i < kinds.size(); i++) {
      FaultStatistics each = kinds.get(i);
      table
          .cell((i + 1) + " " + ReportText.truncateWithLength(each.kind(), FactText.TEXT_CHARS_MAX))
          .cell(ReportText.count(each.count()))
          .cell(each.proven() < each.count() ? "doubt" : "", ReportText.count(each.proven()))
          .cell(ReportText.duration(each.nanos()))
          .cell(gap(each.longest()))
          .cell(gap(each.median()));
    }
    table.end();
    out.close();
  }

  /** Formats a gap. One that was open at the end of the run may have lasted longer. */
  static String gap(Optional<Gap> gap) {
    return gap.map(each -> (each.isOver() ? "" : "≥ ") + ReportText.duration(each.nanos()))
        .orElse("–");
  }

  private void workloads() {
    out.section("workloads", "Workloads");
    HtmlTable table =
        new HtmlTable(
            out,
            Column.text("workload"),
            Column.number("done"),
            Column.number("refused"),
            Column.number("unknown"),
            Column.number("median"),
            Column.number("99 of 100"),
            Column.number("longest"));
    statistics.workloads().forEach((name, operations) -> workload(table, name, operations));
    workload(table, "all", statistics.all());
    table.end();
    Span asked = statistics.activeSpan();
    double seconds = Math.max(1, asked.end() - asked.begin()) / 1e9;
    String rate =
        ReportText.count(Math.round(statistics.all().count(OperationOutcome.DONE) / seconds));
    out.note(
        "latencies are those of answered operations; clients were active for "
            + ReportText.duration(asked.end() - asked.begin())
            + " and got "
            + rate
            + " answers per second on average");
    out.close();
  }

  private static void workload(HtmlTable table, String name, OperationStatistics statistics) {
    Histogram latencies = statistics.latencies();
    table
        .cell(ReportText.truncateWithLength(name, FactText.TEXT_CHARS_MAX))
        .cell(ReportText.count(statistics.count(OperationOutcome.DONE)))
        .cell(ReportText.count(statistics.count(OperationOutcome.REFUSED)))
        .cell(ReportText.count(statistics.count(OperationOutcome.UNKNOWN)))
        .cell(latency(latencies, latencies.getValueAtPercentile(50)))
        .cell(latency(latencies, latencies.getValueAtPercentile(99)))
        .cell(latency(latencies, latencies.getMaxValue()));
  }

  /** Formats a latency, or a dash without any answer. */
  static String latency(Histogram latencies, long nanos) {
    return latencies.getTotalCount() == 0 ? "–" : ReportText.duration(nanos);
  }
}
