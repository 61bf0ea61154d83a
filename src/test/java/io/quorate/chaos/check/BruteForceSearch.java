package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.OperationOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a short history is linearizable, directly by the definition. It tries each order
 * that respects real time, with and without each unanswered operation.
 */
final class BruteForceSearch {
  private BruteForceSearch() {}

  static boolean isLinearizable(List<Operation> operations) {
    return goesOn(Optional.empty(), operations);
  }

  private static boolean goesOn(Optional<String> state, List<Operation> left) {
    if (left.stream().allMatch(each -> each.outcome() != OperationOutcome.DONE)) {
      return true;
    }
    for (Operation next : left) {
      boolean mustWait =
          left.stream()
              .anyMatch(each ->
                  each.outcome() == OperationOutcome.DONE
                      && each.span().end() < next.span().begin());
      if (next.outcome() == OperationOutcome.REFUSED || mustWait) {
        continue;
      }
      Optional<Optional<String>> after = Register.step(state, next);
      List<Operation> rest = new ArrayList<>(left);
      rest.remove(next);
      if (after.isPresent() && goesOn(after.get(), rest)) {
        return true;
      }
    }
    return false;
  }
}
