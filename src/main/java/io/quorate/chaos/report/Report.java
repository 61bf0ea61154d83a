package io.quorate.chaos.report;

import io.quorate.base.SafeText;
import io.quorate.chaos.check.CheckVerdict;
import io.quorate.chaos.check.Finding;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.platform.html.HtmlTable;
import io.quorate.platform.html.HtmlTable.Column;
import io.quorate.platform.html.Markup;
import io.quorate.platform.html.PageStyle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The HTML report of a run. It is one file without external resources. Its size is below {@link
 * #PAGE_BYTES_MAX} however long the run was, and usually below a tenth of that: times are grouped
 * into buckets, and lists are limited and show how many entries are missing.
 */
public final class Report {
  /** The largest size of a page in bytes, even if all text must be escaped. */
  public static final int PAGE_BYTES_MAX = 4 * 1024 * 1024;

  /** The most guarantees in the table, which begins with the worst. */
  static final int PROMISES_MAX = 100;

  /** The most options in the table. */
  static final int OPTIONS_MAX = 100;

  /** The most characters of a reason or an option. */
  static final int WHY_CHARS_MAX = 400;

  private static final int MEMBERS_MAX = 16;

  private final Markup out = new Markup();
  private final RunStatistics statistics;
  private final List<Finding> findings;
  private final RunVerdict runVerdict;
  private final String replay;

  private Report(RunStatistics statistics, List<Finding> findings, String replay) {
    this.statistics = statistics;
    this.findings = RunVerdict.bySeverity(findings);
    this.runVerdict = RunVerdict.of(statistics.end(), findings);
    this.replay = replay;
  }

  /**
   * Writes the report, and overwrites an existing file.
   *
   * @param file the path of the report
   * @param history the history, which is read once
   * @param findings the findings of the checkers
   * @param replay the command that repeats the run
   * @throws IOException if the file cannot be written
   */
  public static void write(Path file, History history, List<Finding> findings, String replay)
      throws IOException {
    Files.writeString(file, page(history, findings, replay), StandardCharsets.UTF_8);
  }

  /** Returns the report as text. */
  static String page(History history, List<Finding> findings, String replay) {
    return new Report(RunStatistics.of(history), findings, replay).page();
  }

  private String page() {
    PageStyle.begin(out, runVerdict.headline() + ": " + target(), "");
    verdict();
    promises();
    new EvidenceSection(out).write(findings);
    timeline();
    options();
    out.open("script").raw(PageStyle.SCRIPT).close().line();
    return out.close().close().line().page();
  }

  private String target() {
    return statistics.run().map(each -> each.target()).orElse("unknown target");
  }

  private void verdict() {
    out.open("header", "id", "verdict");
    out.element("h1", runVerdict.headline(), "class", style(runVerdict.verdict()));
    out.element(
        "p", ReportText.truncateWithLength(runVerdict.reason(), WHY_CHARS_MAX), "class", "reason");
    out.open("dl");
    entry("target", ReportText.truncateWithLength(target(), WHY_CHARS_MAX));
    entry("seed", statistics.run().map(each -> Long.toString(each.seed())).orElse("unknown"));
    entry("members", members(statistics));
    entry("duration", ReportText.duration(statistics.nanos()));
    entry("operations", operations(statistics));
    out.element("dt", "replay").open("dd").element("code", replay).close();
    out.close().close().line();
  }

  private void entry(String name, String text) {
    out.element("dt", name).element("dd", text);
  }

  static String members(RunStatistics statistics) {
    List<String> members = statistics.members();
    List<String> shown =
        members.stream()
            .limit(MEMBERS_MAX)
            .map(each -> SafeText.truncate(each, FactText.TEXT_CHARS_MAX))
            .toList();
    String more = members.size() > MEMBERS_MAX ? " and more" : "";
    return members.isEmpty()
        ? "unknown"
        : ReportText.count(members.size()) + ": " + String.join(", ", shown) + more;
  }

  static String operations(RunStatistics statistics) {
    OperationStatistics all = statistics.all();
    return ReportText.count(all.all())
        + ": "
        + ReportText.count(all.count(OperationOutcome.DONE))
        + " done, "
        + ReportText.count(all.count(OperationOutcome.REFUSED))
        + " refused, "
        + ReportText.count(all.count(OperationOutcome.UNKNOWN))
        + " unknown";
  }

  private void promises() {
    out.section("promises", "Guarantees");
    HtmlTable table =
        new HtmlTable(
            out,
            Column.text("guarantee"),
            Column.text("verdict"),
            Column.number("checked"),
            Column.text("why"));
    for (Finding each : findings.subList(0, Math.min(findings.size(), PROMISES_MAX))) {
      table
          .cell(ReportText.truncateWithLength(each.promise(), WHY_CHARS_MAX))
          .cell(style(each.verdict()), style(each.verdict()))
          .cell(ReportText.count(each.checked()))
          .cell(ReportText.truncateWithLength(each.why(), WHY_CHARS_MAX));
    }
    table.end();
    noteOmitted(findings.size() - PROMISES_MAX, "guarantee");
    out.close();
  }

  private static String style(CheckVerdict verdict) {
    return verdict.name().toLowerCase(Locale.ROOT);
  }

  private void noteOmitted(long count, String one) {
    if (count > 0) {
      out.note(ReportText.count(count, "more " + one) + " not shown");
    }
  }

  private void timeline() {
    List<FaultStatistics> kinds = FaultStatistics.of(statistics.faults(), statistics.writeGaps());
    new StatisticsSections(out, statistics, kinds).write();
  }

  private void options() {
    out.section("options", "Options");
    HtmlTable table = new HtmlTable(out, new Column("option", "option"), Column.text("value"));
    Map<String, String> options =
        new TreeMap<>(statistics.run().map(Fact.Run::options).orElse(Map.of()));
    options.entrySet().stream()
        .limit(OPTIONS_MAX)
        .forEach(each ->
            table
                .cell("mono", ReportText.truncateWithLength(each.getKey(), FactText.TEXT_CHARS_MAX))
                .cell("mono", ReportText.truncateWithLength(each.getValue(), WHY_CHARS_MAX)));
    table.end();
    noteOmitted(options.size() - OPTIONS_MAX, "option");
    out.close();
  }
}
