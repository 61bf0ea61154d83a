package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that no member meets an internal error, and that only a member whose files the harness has
 * damaged enters quarantine. The damage may be found at any later time.
 */
public final class LogRules implements Checker {
  private static final List<String> DAMAGING_FAULTS = List.of("flip-log", "flip-store");

  @Override
  public List<Finding> check(History history) {
    FindingBuilder quarantines = new FindingBuilder("no healthy member enters quarantine");
    FindingBuilder errors = new FindingBuilder("no call meets an internal error");
    for (Fact.LogRead read : history.of(Fact.LogRead.class)) {
      quarantines.countChecked();
      errors.countChecked();
      if (!read.quarantine().isEmpty() && !wasDamaged(history, read)) {
        quarantines.broken(read.member() + " logs: " + read.quarantine(), List.of(read));
      }
    }
    for (Fact.ErrorLogged error : history.of(Fact.ErrorLogged.class)) {
      errors.broken(error.member() + " logs: " + error.line(), List.of(error));
    }
    return Stream.of(quarantines, errors)
        .filter(finding -> !finding.isEmpty())
        .map(finding -> finding.build("readings of a log"))
        .toList();
  }

  private static boolean wasDamaged(History history, Fact.LogRead read) {
    return history.of(Fact.Fault.class).stream()
        .filter(fault -> DAMAGING_FAULTS.contains(fault.kind()) && fault.at() < read.at())
        .anyMatch(fault -> fault.targets().contains(read.member()));
  }
}
