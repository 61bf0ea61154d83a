package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.OperationOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Searches for a linearization: an order that a {@link Register} accepts and that respects real
 * time.
 *
 * <p>The algorithm is that of Wing and Gong ("Testing and verifying concurrent objects", 1993) with
 * the memoization of Lowe ("Testing for linearizability", 2017): it visits each configuration once,
 * that is each set of linearized operations with its state. An operation with an unknown outcome
 * has no end. It may take effect arbitrarily late, which equals never, so the search succeeds once
 * all other operations are linearized.
 *
 * <p>A set is stored as the length of its gapless prefix, by invocation, and a bit for each
 * operation after that. {@code c} clients and {@code u} operations with unknown outcomes need about
 * {@code c + u} bits, whatever the length of the history.
 */
final class LinearizabilitySearch {
  /** The result of a search. */
  enum Result {
    FOUND,
    NONE,
    /** The memory limit is reached. */
    LIMIT_REACHED
  }

  /** About the size of a configuration in bytes, without its bits and its state. */
  private static final int CONFIGURATION_BYTES = 160;

  /**
   * An operation with the time by which it must have taken effect.
   *
   * @param end {@link #OPEN} if that is unknown
   */
  record TimedOperation(Operation operation, long end) {
    /** The operation may take effect at any time, or never. */
    static final long OPEN = Long.MAX_VALUE;

    /** Uses the time of the answer. */
    static TimedOperation of(Operation operation) {
      return new TimedOperation(
          operation,
          operation.outcome() == OperationOutcome.UNKNOWN ? OPEN : operation.span().end());
    }

    boolean isOpen() {
      return end == OPEN;
    }

    long begin() {
      return operation.span().begin();
    }
  }

  private record Configuration(int below, BitSet behind, Optional<String> state) {}

  private record Choice(int operation, Optional<String> stateBefore) {}

  private final List<TimedOperation> operations;
  private final int count;

  /**
   * A linked list of events: nodes 1 to n are invocations, n + 1 to 2n answers, and 0 is both its
   * head and its end.
   */
  private final int[] next;

  private final int[] previous;
  private final long memoryBytesMax;

  /**
   * @param operations in any order, without refused ones
   * @param memoryBytesMax about how much memory configurations may use
   */
  LinearizabilitySearch(List<TimedOperation> operations, long memoryBytesMax) {
    this.operations = new ArrayList<>(operations);
    this.operations.sort(Comparator.comparingLong(TimedOperation::begin));
    this.count = operations.size();
    this.next = new int[2 * count + 1];
    this.previous = new int[2 * count + 1];
    this.memoryBytesMax = memoryBytesMax;
    link();
  }

  /** At the same time, invocations come before answers, so that the operations are concurrent. */
  private void link() {
    List<Integer> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      nodes.add(i + 1);
      if (hasEnd(i)) {
        nodes.add(count + i + 1);
      }
    }
    nodes.sort(Comparator.comparingLong(this::time).thenComparingInt(node -> node));
    int last = 0;
    for (int node : nodes) {
      next[last] = node;
      previous[node] = last;
      last = node;
    }
    next[last] = 0;
    previous[0] = last;
  }

  private boolean hasEnd(int operation) {
    return !operations.get(operation).isOpen();
  }

  private long time(int node) {
    return node > count ? operations.get(node - count - 1).end() : operations.get(node - 1).begin();
  }

  /** Runs the search. Call it once. */
  Result run() {
    HashSet<Configuration> seen = new HashSet<>();
    long bytes = 0;
    BitSet ordered = new BitSet(count);
    int below = 0;
    Deque<Choice> path = new ArrayDeque<>();
    Optional<String> state = Optional.empty();
    int left = (int) operations.stream().filter(each -> !each.isOpen()).count();
    int node = next[0];
    while (left > 0) {
      if (node > 0 && node <= count) {
        int operation = node - 1;
        Optional<Optional<String>> after =
            Register.step(state, operations.get(operation).operation());
        if (after.isPresent()) {
          ordered.set(operation);
          int gap = ordered.nextClearBit(below);
          Configuration set =
              new Configuration(gap, ordered.get(gap, ordered.length()), after.get());
          if (seen.add(set)) {
            below = gap;
            bytes += CONFIGURATION_BYTES + set.behind().size() / Byte.SIZE;
            if (bytes > memoryBytesMax) {
              return Result.LIMIT_REACHED;
            }
            path.push(new Choice(operation, state));
            state = after.get();
            lift(operation);
            left -= hasEnd(operation) ? 1 : 0;
            node = next[0];
            continue;
          }
          ordered.clear(operation);
        }
        node = next[node];
        continue;
      }
      // No operation explains this answer, or no invocation is left: undo the last choice.
      if (path.isEmpty()) {
        return Result.NONE;
      }
      Choice taken = path.pop();
      state = taken.stateBefore();
      ordered.clear(taken.operation());
      below = Math.min(below, taken.operation());
      unlift(taken.operation());
      left += hasEnd(taken.operation()) ? 1 : 0;
      node = next[taken.operation() + 1];
    }
    return Result.FOUND;
  }

  private void lift(int operation) {
    unlink(operation + 1);
    if (hasEnd(operation)) {
      unlink(count + operation + 1);
    }
  }

  private void unlift(int operation) {
    if (hasEnd(operation)) {
      relink(count + operation + 1);
    }
    relink(operation + 1);
  }

  private void unlink(int node) {
    next[previous[node]] = next[node];
    previous[next[node]] = previous[node];
  }

  private void relink(int node) {
    next[previous[node]] = node;
    previous[next[node]] = node;
  }
}
