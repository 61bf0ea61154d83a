package io.quorate.chaos.check;

import io.quorate.chaos.check.LinearizabilitySearch.TimedOperation;
import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Shrinks a history of one register that is not linearizable to a small one that people can
 * understand.
 *
 * <p>First it cuts the history at the earliest time at which it fails; operations without an answer
 * by then are open. Then it removes operations that are not needed for the failure. With a write it
 * also removes all operations that observed its value or depend on all values (failed comparisons,
 * removals). Removing these from a linearizable history leaves a linearizable one, so the rest of a
 * shrunk history fails on its own.
 */
final class HistoryShrinker {
  /** The most searches for a linearization. */
  private static final int SEARCHES_MAX = 400;

  private final Predicate<List<TimedOperation>> fails;
  private int searches;

  HistoryShrinker(Predicate<List<TimedOperation>> fails) {
    this.fails = fails;
  }

  /** Returns a part of a failing history that fails too, ordered by invocation. */
  List<TimedOperation> shrink(List<TimedOperation> operations) {
    List<TimedOperation> least = truncate(operations);
    boolean isSmaller = true;
    while (isSmaller && searches < SEARCHES_MAX) {
      isSmaller = false;
      // Removing the oldest operations first keeps those next to the failure.
      for (int i = 0; i < least.size() && searches < SEARCHES_MAX; ) {
        List<TimedOperation> less = without(least, least.get(i));
        if (stillFails(less)) {
          least = less;
          isSmaller = true;
        } else {
          i++;
        }
      }
    }
    return least;
  }

  private boolean stillFails(List<TimedOperation> operations) {
    searches++;
    return !operations.isEmpty() && fails.test(operations);
  }

  private List<TimedOperation> truncate(List<TimedOperation> operations) {
    List<TimedOperation> byBegin = new ArrayList<>(operations);
    byBegin.sort(Comparator.comparingLong(TimedOperation::begin));
    long[] ends =
        byBegin.stream()
            .filter(each -> !each.isOpen())
            .mapToLong(TimedOperation::end)
            .sorted()
            .toArray();
    int works = -1;
    int broken = ends.length - 1;
    while (broken - works > 1) {
      int middle = (works + broken) >>> 1;
      if (stillFails(until(byBegin, ends[middle]))) {
        broken = middle;
      } else {
        works = middle;
      }
    }
    return until(byBegin, ends[broken]);
  }

  /** Returns the operations invoked by then. Those without an answer by then become open. */
  private static List<TimedOperation> until(List<TimedOperation> byBegin, long moment) {
    List<TimedOperation> until = new ArrayList<>();
    for (TimedOperation each : byBegin) {
      if (each.begin() > moment) {
        break;
      }
      if (each.end() <= moment) {
        until.add(each);
      } else if (changes(each.operation())) {
        until.add(new TimedOperation(each.operation(), TimedOperation.OPEN));
      }
    }
    return until;
  }

  private static boolean changes(Operation operation) {
    return !operation.request().onlyReads();
  }

  private static List<TimedOperation> without(
      List<TimedOperation> operations, TimedOperation left) {
    if (!changes(left.operation()) || (isDone(left.operation()) && !hasChanged(left.operation()))) {
      return operations.stream().filter(each -> !each.equals(left)).toList();
    }
    Set<String> values = written(left.operation());
    boolean removes = removes(left.operation());
    return operations.stream()
        .filter(each -> !each.equals(left) && !dependsOn(each.operation(), values, removes))
        .toList();
  }

  private static boolean isDone(Operation operation) {
    return operation.reply().isPresent();
  }

  private static boolean hasChanged(Operation operation) {
    return operation.stepsDone().stream().anyMatch(step -> !(step instanceof Step.Read));
  }

  private static Set<String> written(Operation operation) {
    Set<String> values = new HashSet<>();
    operation.request().success().forEach(step -> addValue(values, step));
    operation.request().failure().forEach(step -> addValue(values, step));
    return values;
  }

  private static void addValue(Set<String> values, Step step) {
    if (step instanceof Step.Write write) {
      values.add(write.value());
    }
  }

  private static boolean removes(Operation operation) {
    return operation.request().success().stream().anyMatch(Step.Delete.class::isInstance)
        || operation.request().failure().stream().anyMatch(Step.Delete.class::isInstance);
  }

  /** Returns whether the answer depends on one of {@code values}, or on a removal. */
  private static boolean dependsOn(Operation operation, Set<String> values, boolean removed) {
    boolean isLoose =
        removes(operation)
            || (!operation.request().compares().isEmpty()
                && operation.reply().map(reply -> !reply.succeeded()).orElse(true));
    boolean isGuarded =
        operation.request().compares().stream()
            .anyMatch(compare ->
                compare.field() == Comparison.Field.VALUE
                    ? values.contains(compare.expected())
                    : removed);
    return isLoose || isGuarded || hasRead(operation, values, removed);
  }

  private static boolean hasRead(Operation operation, Set<String> values, boolean removed) {
    List<Step> steps = operation.stepsDone();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Step.Read) {
        List<KeyState> rows = operation.reply().orElseThrow().results().get(i).rows();
        if (rows.isEmpty() ? removed : values.contains(rows.get(0).value())) {
          return true;
        }
      }
    }
    return false;
  }
}
