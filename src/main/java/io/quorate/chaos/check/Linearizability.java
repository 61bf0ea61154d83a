package io.quorate.chaos.check;

import io.quorate.chaos.check.LinearizabilitySearch.Result;
import io.quorate.chaos.check.LinearizabilitySearch.TimedOperation;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.OperationOutcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks whether a history is linearizable: each operation takes effect at one moment between its
 * invocation and its answer.
 *
 * <p>An operation with an unknown outcome may take effect at any later time, or never. If somebody
 * observed its value, it took effect by then. If a watch covers all changes of its keys and does
 * not contain it, it never took effect.
 */
public final class Linearizability implements Checker {
  /**
   * About how much memory the search for one key may use, in bytes. Beyond that it is inconclusive.
   */
  public static final long MEMORY_BYTES_MAX = 512L << 20;

  private static final String PROMISE = "single keys are linearizable";

  private final long memoryBytesMax;

  /** Creates a checker of the keys that are used as a {@link Register}. */
  public Linearizability() {
    this(MEMORY_BYTES_MAX);
  }

  Linearizability(long memoryBytesMax) {
    this.memoryBytesMax = memoryBytesMax;
  }

  @Override
  public List<Finding> check(History history) {
    Map<String, List<Operation>> parts = Register.partition(history.of(Operation.class));
    if (parts.isEmpty()) {
      return List.of();
    }
    ObservedValues observed = new ObservedValues(history);
    long checked = 0;
    String tooMuch = "";
    for (Map.Entry<String, List<Operation>> part : parts.entrySet()) {
      List<TimedOperation> operations = timed(part.getValue(), observed);
      checked += operations.size();
      Result result = search(operations);
      if (result == Result.NONE) {
        return List.of(broken(part.getKey(), operations, observed, checked));
      }
      if (result == Result.LIMIT_REACHED) {
        tooMuch = part.getKey();
      }
    }
    return List.of(
        tooMuch.isEmpty()
            ? Finding.held(PROMISE, checked, checked + " operations on " + parts.size() + " keys")
            : Finding.inconclusive(
                PROMISE, "too many possible orders of the operations on " + tooMuch, checked));
  }

  private static List<TimedOperation> timed(List<Operation> operations, ObservedValues observed) {
    List<TimedOperation> timed = new ArrayList<>();
    for (Operation each : operations) {
      if (each.outcome() == OperationOutcome.DONE) {
        timed.add(TimedOperation.of(each));
        continue;
      }
      switch (observed.inferOutcome(each)) {
        case APPLIED ->
            timed.add(
                new TimedOperation(
                    each, Math.max(each.span().begin(), observed.firstObservedAt(each))));
        case UNKNOWN -> timed.add(TimedOperation.of(each));
        case NEVER_APPLIED -> {}
      }
    }
    return timed;
  }

  private Result search(List<TimedOperation> operations) {
    return new LinearizabilitySearch(operations, memoryBytesMax).run();
  }

  /**
   * A failure that does not depend on inferred outcomes is easier to understand, so it comes first.
   */
  private Finding broken(
      String key, List<TimedOperation> operations, ObservedValues observed, long checked) {
    HistoryShrinker smallest = new HistoryShrinker(each -> search(each) == Result.NONE);
    List<TimedOperation> open =
        operations.stream().map(TimedOperation::operation).map(TimedOperation::of).toList();
    Set<Fact> facts = new LinkedHashSet<>();
    for (TimedOperation each : smallest.shrink(search(open) == Result.NONE ? open : operations)) {
      facts.add(each.operation());
      if (each.operation().outcome() == OperationOutcome.UNKNOWN && !each.isOpen()) {
        observed.firstObservedBy(each.operation()).ifPresent(facts::add);
      }
    }
    return Finding.broken(
        PROMISE,
        "no order of the operations explains the answers for " + key,
        checked,
        List.copyOf(facts));
  }
}
