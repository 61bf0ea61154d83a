package io.quorate.chaos;

import io.quorate.chaos.check.CheckVerdict;
import io.quorate.chaos.check.Checkers;
import io.quorate.chaos.check.Finding;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.chaos.report.Report;
import io.quorate.chaos.report.Summary;
import io.quorate.platform.process.ShellWords;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks the history of a finished run and writes the report and the summary. */
final class RunReview {
  /** The name of the report in the folder of a run. */
  static final String REPORT_FILE = "report.html";

  private RunReview() {}

  /** Returns the history at {@code place}, which is a file or the folder of a run. */
  static Path historyFile(Path place) throws IOException {
    Path file = Files.isDirectory(place) ? place.resolve(ChaosRun.HISTORY_FILE) : place;
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException("no history: " + file);
    }
    return file;
  }

  /**
   * Checks a history, prints the summary, and returns the exit status.
   *
   * @param withPage whether to write the report beside the history
   */
  static int check(Path file, boolean withPage, PrintWriter out) throws IOException {
    History history = HistoryFile.read(file);
    List<Finding> findings = Checkers.all(history);
    String again = "quorate chaos replay " + ShellWords.quote(file.toString());
    out.print(Summary.text(history, findings, again));
    if (withPage) {
      Path page = file.resolveSibling(REPORT_FILE);
      Report.write(page, history, findings, again);
      out.println("the report is " + page);
    }
    out.flush();
    return exitStatus(Checkers.verdict(findings));
  }

  static int exitStatus(CheckVerdict verdict) {
    return switch (verdict) {
      case HELD -> ChaosMain.HELD;
      case BROKEN -> ChaosMain.BROKEN;
      case INCONCLUSIVE -> ChaosMain.INCONCLUSIVE;
    };
  }
}
