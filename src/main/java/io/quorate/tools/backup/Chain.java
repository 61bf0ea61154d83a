package io.quorate.tools.backup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A base, and changes of which each begins where the one before ends. Two jobs may have made
 * backups at the same time; then the chain takes the way that leads furthest. A base at revision 10
 * with the changes 10 to 20, 10 to 22 and 20 to 30 is a chain of 10 to 20 and 20 to 30.
 *
 * @param base the base
 * @param changes the changes, in order
 * @param beyond a later part that cannot be restored, because one before it is missing
 */
public record Chain(BackupPart base, List<BackupPart> changes, Optional<BackupPart> beyond) {
  /** Copies the list. */
  public Chain {
    changes = List.copyOf(changes);
  }

  /** The chains of {@code parts}, by the time of their bases. */
  public static List<Chain> of(Collection<BackupPart> parts) {
    List<BackupPart> sorted = parts.stream().sorted(BackupPart.IN_ORDER).toList();
    return sorted.stream().filter(BackupPart::isBase).map(base -> from(base, sorted)).toList();
  }

  /** The chain that ends with {@code last}; empty if that, or a part before it, is missing. */
  public static Optional<Chain> endingWith(BackupPart last, Collection<BackupPart> parts) {
    return of(parts.stream().filter(part -> part.equals(last) || precedes(part, last)).toList())
        .stream()
        .filter(chain -> chain.last().equals(last))
        .findAny();
  }

  private static boolean precedes(BackupPart part, BackupPart last) {
    return part.cluster() == last.cluster()
        && part.baseTime().equals(last.baseTime())
        && part.revision() <= last.after()
        && !(last.isIdle() && part.isIdle() && part.time().isAfter(last.time()));
  }

  private static Chain from(BackupPart base, List<BackupPart> sorted) {
    List<BackupPart> later =
        sorted.stream()
            .filter(part -> part.cluster() == base.cluster())
            .filter(part -> !part.baseTime().isBefore(base.baseTime()))
            .toList();
    List<BackupPart> own =
        later.stream()
            .filter(part -> !part.isBase() && part.baseTime().equals(base.baseTime()))
            .toList();
    List<BackupPart> path = path(base, own);
    long end = path.isEmpty() ? base.revision() : path.get(path.size() - 1).revision();
    // Changes whose base is missing concern the chain that would be restored in their place.
    return new Chain(
        base,
        path,
        later.stream()
            .takeWhile(part -> !(part.isBase() && isAfter(part, base)))
            .filter(part -> !part.isBase() && (part.revision() > end || isAfter(part, base)))
            .findFirst());
  }

  private static boolean isAfter(BackupPart part, BackupPart base) {
    return part.baseTime().isAfter(base.baseTime());
  }

  /** The way from {@code base} to the last revision that {@code changes}, in order, reach. */
  private static List<BackupPart> path(BackupPart base, List<BackupPart> changes) {
    TreeMap<Long, BackupPart> reachedBy = new TreeMap<>(Map.of(base.revision(), base));
    for (BackupPart part : changes) {
      if (part.revision() > part.after() && reachedBy.containsKey(part.after())) {
        reachedBy.merge(
            part.revision(), part, BinaryOperator.maxBy(Comparator.comparing(BackupPart::time)));
      }
    }
    Deque<BackupPart> steps = new ArrayDeque<>(List.of(reachedBy.lastEntry().getValue()));
    while (!steps.getFirst().isBase()) {
      steps.addFirst(Objects.requireNonNull(reachedBy.get(steps.getFirst().after())));
    }
    Map<Long, List<BackupPart>> idle =
        changes.stream()
            .filter(BackupPart::isIdle)
            .collect(Collectors.groupingBy(BackupPart::revision));
    List<BackupPart> path = new ArrayList<>();
    for (BackupPart step : steps) {
      path.add(step);
      path.addAll(idle.getOrDefault(step.revision(), List.of()));
    }
    return path.subList(1, path.size());
  }

  /** The newest chain of {@code cluster}. */
  static Optional<Chain> newest(List<Chain> chains, long cluster) {
    return chains.stream()
        .filter(chain -> chain.base().cluster() == cluster)
        .reduce((older, newer) -> newer);
  }

  /** The base and the changes. */
  List<BackupPart> parts() {
    return Stream.concat(Stream.of(base), changes.stream()).toList();
  }

  /** The last part. */
  public BackupPart last() {
    return changes.isEmpty() ? base : changes.get(changes.size() - 1);
  }

  /** The last revision that can be restored. */
  public long revision() {
    return last().revision();
  }

  /** Whether {@code at} can be restored. */
  public boolean contains(long at) {
    return base.revision() <= at && at <= revision();
  }

  /** What is missing, in one line; empty if the last part is the last one that was made. */
  public Optional<String> gap() {
    return beyond.map(part -> "a part before " + part.name() + " is missing");
  }
}
