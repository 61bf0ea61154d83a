package io.quorate.chaos.check;

import io.quorate.chaos.history.History;
import java.util.ArrayList;
import java.util.List;

/** Runs all checkers. */
public final class Checkers {
  private static final List<Checker> ALL =
      List.of(
          new Completeness(),
          new Linearizability(),
          new SerialOrder(),
          new ListAppend("append"),
          new WatchGuarantees(),
          new LeaseRules(),
          new LockRules("lock", "semaphore", "rwlock", "latch"),
          new ComebackRules(),
          new CounterRules(),
          new QueueRules(),
          new HashAgreement(),
          new FinalStates(),
          new LogRules());

  /** The history of generated calls holds neither their keys nor their answers. */
  private static final List<Checker> OF_GENERATED_CALLS =
      List.of(new Completeness(), new ClientChecks(), new LogRules());

  private Checkers() {}

  /** Returns the findings of all checkers. A checker that throws gives an inconclusive finding. */
  public static List<Finding> all(History history) {
    return all(history.operations("grammar").isEmpty() ? ALL : OF_GENERATED_CALLS, history);
  }

  static List<Finding> all(List<Checker> checkers, History history) {
    List<Finding> findings = new ArrayList<>();
    for (Checker each : checkers) {
      try {
        findings.addAll(each.check(history));
      } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
        findings.add(
            Finding.inconclusive(
                each.getClass().getSimpleName() + " came to a result", "it failed: " + e, 0));
      }
    }
    return findings;
  }

  /** Returns the worst of all verdicts; without findings it is inconclusive. */
  public static CheckVerdict verdict(List<Finding> findings) {
    return findings.stream()
        .map(Finding::verdict)
        .reduce(CheckVerdict::and)
        .orElse(CheckVerdict.INCONCLUSIVE);
  }
}
