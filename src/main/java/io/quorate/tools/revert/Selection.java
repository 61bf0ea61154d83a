package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.PastReads;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The earlier state that a revert puts back.
 *
 * @param revision that of the state, or the one before its deletion began
 * @param coverage what the history lacks of it, once it has been read
 * @param remainderNow reads the history again, and blocks
 */
public record Selection(
    Scope scope,
    long revision,
    List<Part> parts,
    Supplier<Coverage> coverage,
    List<String> warnings,
    Remainder remainder,
    Supplier<Remainder> remainderNow) {
  /**
   * Keys that are written together.
   *
   * @param root present if they are Kubernetes objects that are written beside their controllers
   */
  public record Part(KeyState past, List<Interval> intervals, Optional<String> root) {}

  /**
   * All of {@code scope} as it was in one state.
   *
   * @throws BadPointException if that state is of no use
   */
  public static Selection of(Scope scope, KeyState past, KeyState present, boolean isExact) {
    scope.namespace().ifPresent(it -> it.check(past, present, isExact));
    List<Interval> intervals =
        scope
            .namespace()
            .map(it -> it.intervals(List.of(past, present)))
            .orElse(List.of(scope.keys()));
    Part all = new Part(past, intervals, scope.namespace().map(KubernetesNamespace::root));
    Supplier<Coverage> lacking = () -> PastReads.narrow(past.coverage(), scope::overlaps);
    Remainder none = Remainder.none(List.of());
    return new Selection(
        scope, past.revision(), List.of(all), lacking, List.of(), none, () -> none);
  }

  /** Why keys may be missing from {@code found}, other than routine objects; one line each. */
  List<String> omissions(Coverage found) {
    return PastReads.omissions(
        PastReads.narrow(found, prefix -> !isOf(prefix, ObjectKey::isRoutine)));
  }

  /** Whether pods or jobs may be missing. A busy history gives them up first. */
  boolean mayLackPods() {
    Coverage found =
        PastReads.narrow(coverage.get(), prefix -> isOf(prefix, it -> it.is("pods", "jobs")));
    return found.getExcludedCount() + found.getEvictionsCount() > 0;
  }

  private boolean isOf(Bytes prefix, Predicate<ObjectKey> test) {
    Predicate<String> fits = root -> ObjectKey.of(root, prefix).filter(test).isPresent();
    return parts.stream().allMatch(part -> part.root().filter(fits).isPresent());
  }

  /** False if an exact revert of the scope would mostly undo what other clients write meanwhile. */
  boolean isReversible() {
    return !isDeletion()
        || scope.namespace().isPresent()
        || (!scope.prefix().isEmpty()
            && parts.stream()
                .flatMap(it -> it.root().stream())
                .allMatch(root -> scope.prefix().size() > root.length()));
  }

  boolean isDeletion() {
    return parts.get(0).past().isSubset();
  }
}
