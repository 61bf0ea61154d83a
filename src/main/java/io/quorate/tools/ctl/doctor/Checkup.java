package io.quorate.tools.ctl.doctor;

import io.quorate.tools.ctl.session.Connector.Target;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@code doctor}, for other tools. It does not cover backups. The texts contain names
 * and errors as members have sent them.
 *
 * @param findings the problems, then the advice
 * @param unchecked what was not checked, and why
 */
public record Checkup(List<Item> findings, List<String> unchecked) {
  /** A finding; {@code manual} is the section of the manual. */
  public record Item(
      String name, boolean isProblem, List<String> evidence, String remedy, String manual) {}

  /** Looks at each member twice. Blocks for at most three time-outs and {@code window}. */
  public static Checkup of(Target target, Duration window) {
    try (FactCollector examiner = new FactCollector(target)) {
      Findings found = Diagnosis.of(examiner.examine(window, id -> Optional.empty())).findings();
      return new Checkup(
          found.all().stream().map(each -> item(each, found)).toList(), found.uncheckedLines());
    }
  }

  private static Item item(Findings.Finding finding, Findings all) {
    Fault fault = finding.fault();
    return new Item(
        fault.label, finding.isProblem(), all.evidence(finding), finding.remedy(), fault.manual);
  }
}
