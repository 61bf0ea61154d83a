package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import java.util.List;

/**
 * Checks that only a member whose files the harness has damaged enters quarantine. The damage may
 * be found at any later time.
 */
public final class QuarantineRule implements Checker {
  private static final List<String> DAMAGING_FAULTS = List.of("flip-log", "flip-store");

  @Override
  public List<Finding> check(History history) {
    FindingBuilder finding = new FindingBuilder("no healthy member enters quarantine");
    for (Fact.LogRead read : history.of(Fact.LogRead.class)) {
      finding.countChecked();
      if (!read.quarantine().isEmpty() && !wasDamaged(history, read)) {
        finding.broken(read.member() + " logs: " + read.quarantine(), List.of(read));
      }
    }
    return finding.isEmpty() ? List.of() : List.of(finding.build("readings of a log"));
  }

  private static boolean wasDamaged(History history, Fact.LogRead read) {
    return history.of(Fact.Fault.class).stream()
        .filter(fault -> DAMAGING_FAULTS.contains(fault.kind()) && fault.at() < read.at())
        .anyMatch(fault -> fault.targets().contains(read.member()));
  }
}
