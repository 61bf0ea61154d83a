package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks whether a history has enough information for the other checkers: the run completed,
 * clients got answers, and each fault took effect. Otherwise the run is inconclusive, and no
 * guarantee counts as broken.
 */
public final class Completeness implements Checker {
  /** The least number of answered operations of each workload. */
  public static final int OPERATIONS_MIN = 50;

  @Override
  public List<Finding> check(History history) {
    return List.of(end(history), operations(history), faults(history));
  }

  private static Finding end(History history) {
    String promise = "the run completed";
    List<Fact> facts = history.facts();
    if (history.of(Fact.Run.class).size() != 1 || !(facts.get(0) instanceof Fact.Run)) {
      return Finding.inconclusive(
          promise, "the history does not begin with the options of the run", 0);
    }
    if (!(facts.get(facts.size() - 1) instanceof Fact.End end)) {
      return Finding.inconclusive(promise, "the history is truncated", 0);
    }
    return end.isComplete()
        ? Finding.held(promise, 1, facts.size() + " facts")
        : Finding.inconclusive(promise, end.why(), 1);
  }

  private static Finding operations(History history) {
    String promise = "enough operations were answered";
    Map<String, Long> answered = new LinkedHashMap<>();
    for (Fact.Operation each : history.of(Fact.Operation.class)) {
      if (!each.workload().equals(Fact.FINAL)) {
        answered.merge(each.workload(), each.reply().isPresent() ? 1L : 0L, Long::sum);
      }
    }
    List<String> few = new ArrayList<>();
    answered.forEach((workload, count) -> {
      if (count < OPERATIONS_MIN) {
        few.add(workload + " " + count);
      }
    });
    long all = answered.values().stream().mapToLong(Long::longValue).sum();
    return answered.isEmpty() || !few.isEmpty()
        ? Finding.inconclusive(
            promise,
            "too few operations, at least " + OPERATIONS_MIN + " of each workload: " + few,
            all)
        : Finding.held(promise, all, all + " operations");
  }

  private static Finding faults(History history) {
    String promise = "each fault took effect";
    List<Fact.Fault> faults = history.of(Fact.Fault.class);
    List<Fact.Fault> ineffective = faults.stream().filter(each -> !each.isProven()).toList();
    if (!ineffective.isEmpty()) {
      Fact.Fault first = ineffective.get(0);
      return new Finding(
          promise,
          CheckVerdict.INCONCLUSIVE,
          ineffective.size()
              + " had no proven effect; the first is "
              + first.kind()
              + ": "
              + first.evidence(),
          faults.size(),
          List.copyOf(ineffective));
    }
    return faults.isEmpty()
        ? Finding.inconclusive(promise, "there was none", 0)
        : Finding.held(promise, faults.size(), faults.size() + " faults");
  }
}
