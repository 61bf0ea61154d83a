package io.quorate.chaos.check;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A key as a register with read, write, remove and compare-and-swap by value. It ignores revisions,
 * so it also finds errors of a store that reports wrong ones.
 *
 * <p>This is the sequential specification (Herlihy and Wing, "Linearizability", 1990, section 2).
 * The state is the value, or empty while the key does not exist.
 */
final class Register {
  private Register() {}

  /**
   * Returns the state after {@code operation}, or empty if its answer does not match {@code state}.
   * An operation without an answer always matches.
   */
  static Optional<Optional<String>> step(Optional<String> state, Operation operation) {
    Request request = operation.request();
    boolean holds = request.compares().stream().allMatch(compare -> holds(compare, state));
    List<Step> steps = holds ? request.success() : request.failure();
    if (operation.reply().isEmpty()) {
      return Optional.of(run(steps, state));
    }
    Reply reply = operation.reply().get();
    if (reply.succeeded() != holds || reply.results().size() != steps.size()) {
      return Optional.empty();
    }
    Optional<String> now = state;
    for (int i = 0; i < steps.size(); i++) {
      if (!fits(steps.get(i), now, reply.results().get(i))) {
        return Optional.empty();
      }
      now = run(steps.get(i), now);
    }
    return Optional.of(now);
  }

  private static boolean holds(Comparison compare, Optional<String> state) {
    return compare.field() == Comparison.Field.VALUE
        ? state.isPresent() && state.get().equals(compare.expected())
        : state.isEmpty();
  }

  private static Optional<String> run(List<Step> steps, Optional<String> state) {
    Optional<String> now = state;
    for (Step step : steps) {
      now = run(step, now);
    }
    return now;
  }

  private static Optional<String> run(Step step, Optional<String> state) {
    return switch (step) {
      case Step.Write write -> Optional.of(write.value());
      case Step.Delete _ -> Optional.empty();
      case Step.Read _, Step.Range _, Step.Generated _ -> state;
    };
  }

  private static boolean fits(Step step, Optional<String> state, Reply.Result result) {
    if (step instanceof Step.Read) {
      return result.rows().stream().map(KeyState::value).toList().equals(state.stream().toList());
    }
    return !(step instanceof Step.Delete) || result.count() == state.stream().count();
  }

  /**
   * Partitions operations by key. It leaves out refused operations and serializable reads. It also
   * leaves out keys that an operation uses together with others, compares by anything but value or
   * existence, or attaches to a lease, which may remove them.
   */
  static Map<String, List<Operation>> partition(List<Operation> operations) {
    Map<String, List<Operation>> parts = new TreeMap<>();
    Set<String> foreign = new LinkedHashSet<>();
    for (Operation each : operations) {
      if (each.outcome() == OperationOutcome.REFUSED || each.request().serializable()) {
        continue;
      }
      Set<String> keys = keys(each.request());
      boolean isKnown =
          each.request().compares().stream().allMatch(Register::isSupported)
              && steps(each.request()).allMatch(Register::isSupported);
      if (keys.size() == 1 && isKnown) {
        parts.computeIfAbsent(keys.iterator().next(), key -> new ArrayList<>()).add(each);
      } else {
        foreign.addAll(keys);
      }
    }
    parts.keySet().removeAll(foreign);
    return parts;
  }

  /** Supported are comparisons of the value, and those that require an absent key. */
  private static boolean isSupported(Comparison compare) {
    return compare.field() == Comparison.Field.VALUE || compare.expected().equals("0");
  }

  private static boolean isSupported(Step step) {
    return step instanceof Step.Write write ? write.lease() == 0 : !(step instanceof Step.Range);
  }

  private static Stream<Step> steps(Request request) {
    return Stream.concat(request.success().stream(), request.failure().stream());
  }

  private static Set<String> keys(Request request) {
    Set<String> keys = new LinkedHashSet<>();
    request.compares().forEach(compare -> keys.add(compare.key()));
    steps(request).flatMap(step -> key(step).stream()).forEach(keys::add);
    return keys;
  }

  private static Optional<String> key(Step step) {
    return switch (step) {
      case Step.Read read -> Optional.of(read.key());
      case Step.Write write -> Optional.of(write.key());
      case Step.Delete delete -> Optional.of(delete.key());
      case Step.Range _, Step.Generated _ -> Optional.empty();
    };
  }
}
