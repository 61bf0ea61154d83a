package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.OperationOutcome;
import java.util.Comparator;
import java.util.List;

/** Checks that each increment of the counter has counted once, at an instant within its call. */
final class CounterRules implements Checker {
  @Override
  public List<Finding> check(History history) {
    List<Fact.Increment> all = history.of(Fact.Increment.class);
    if (all.isEmpty()) {
      return List.of();
    }
    FindingBuilder once = new FindingBuilder("counter: each increment counts exactly once");
    List<Fact.Increment> done =
        all.stream()
            .filter(each -> each.outcome() == OperationOutcome.DONE)
            .sorted(Comparator.comparingLong(Fact.Increment::value))
            .toList();
    Fact.Increment lastBegun = null;
    for (int i = 0; i < done.size(); i++) {
      Fact.Increment each = done.get(i);
      once.countChecked();
      if (i > 0 && done.get(i - 1).value() == each.value()) {
        once.broken("two increments returned " + each.value(), done.subList(i - 1, i + 1));
      } else if (lastBegun != null && each.span().end() < lastBegun.at()) {
        once.broken(
            "an increment returned less than one that had ended before it",
            List.of(lastBegun, each));
      }
      lastBegun = lastBegun == null || each.at() > lastBegun.at() ? each : lastBegun;
    }
    long unknown = all.stream().filter(each -> each.outcome() == OperationOutcome.UNKNOWN).count();
    for (Fact.State state : history.of(Fact.State.class)) {
      long value =
          state.rows().stream()
              .filter(row -> row.key().equals("counter/0"))
              .mapToLong(row -> Long.parseLong(row.value()))
              .sum();
      if (value < done.size() || value > done.size() + unknown) {
        once.broken(
            "the counter is %d after %d increments and %d unknown ones"
                .formatted(value, done.size(), unknown),
            List.of(state));
      }
    }
    return List.of(once.build("increments"));
  }
}
