package io.quorate.chaos.report;

import io.quorate.chaos.check.CheckVerdict;
import io.quorate.chaos.check.Finding;
import io.quorate.chaos.history.Fact;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The verdict on a whole run. It held only if the run completed and every checked guarantee held.
 * One violated guarantee is enough to break it, even if the run is incomplete.
 *
 * @param verdict the worst verdict
 * @param reason the reason in one sentence
 */
public record RunVerdict(CheckVerdict verdict, String reason) {
  /**
   * Combines the findings of a run.
   *
   * @param end the last fact of the run; empty if it is missing
   * @param findings the findings of the checkers
   */
  public static RunVerdict of(Optional<Fact.End> end, List<Finding> findings) {
    List<Finding> worst = bySeverity(findings);
    if (!worst.isEmpty() && worst.get(0).verdict() == CheckVerdict.BROKEN) {
      return new RunVerdict(CheckVerdict.BROKEN, first(worst, CheckVerdict.BROKEN));
    }
    if (end.isEmpty()) {
      return inconclusive("the run did not finish");
    }
    if (!end.get().isComplete()) {
      return inconclusive("the run was not completed: " + end.get().why());
    }
    if (worst.isEmpty()) {
      return inconclusive("no guarantee was checked");
    }
    if (worst.get(0).verdict() == CheckVerdict.INCONCLUSIVE) {
      return inconclusive(first(worst, CheckVerdict.INCONCLUSIVE));
    }
    long checked = findings.stream().mapToLong(Finding::checked).sum();
    return new RunVerdict(
        CheckVerdict.HELD,
        ReportText.count(findings.size(), "guarantee")
            + " held in "
            + ReportText.count(checked, "check"));
  }

  /** Returns the verdict as a headline. */
  public String headline() {
    return switch (verdict) {
      case HELD -> "every guarantee held";
      case BROKEN -> "a guarantee was violated";
      case INCONCLUSIVE -> "inconclusive";
    };
  }

  /** Returns violated guarantees first, then inconclusive ones, otherwise in the same order. */
  static List<Finding> bySeverity(List<Finding> findings) {
    return findings.stream()
        .sorted(Comparator.comparing(Finding::verdict, Comparator.reverseOrder()))
        .toList();
  }

  private static RunVerdict inconclusive(String reason) {
    return new RunVerdict(CheckVerdict.INCONCLUSIVE, reason);
  }

  private static String first(List<Finding> worstFirst, CheckVerdict verdict) {
    long same = worstFirst.stream().filter(each -> each.verdict() == verdict).count();
    Finding first = worstFirst.get(0);
    String more = same == 1 ? "" : ", and " + ReportText.count(same - 1) + " more";
    return first.promise() + ": " + first.why() + more;
  }
}
