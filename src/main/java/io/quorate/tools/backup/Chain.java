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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A base, and changes of which each begins where the one before ends. Two jobs may have made
 * backups at the same time; then the chain takes the way that leads furthest. A base at revision 10
 * with the changes 10 to 20, 10 to 22 and 20 to 30 is a chain of 10 to 20 and 20 to 30.
 *
 * @param base the base
 * @param changes the changes, in order
 * @param beyond a later part that cannot be restored, because it is damaged, or one before it is
 *     missing
 */
public record Chain(BackupPart base, List<BackupPart> changes, Optional<BackupPart> beyond) {
  /** Copies the list. */
  public Chain {
    changes = List.copyOf(changes);
  }

  /** The chains of {@code parts}, by the time of their bases. */
  public static List<Chain> of(Collection<BackupPart> parts) {
    return of(parts.stream().sorted(BackupPart.IN_ORDER).toList(), _ -> true);
  }

  /** The chains of those {@code sorted} parts that are intact. */
  static List<Chain> of(List<BackupPart> sorted, Predicate<BackupPart> isIntact) {
    return IntStream.range(0, sorted.size())
        .filter(at -> sorted.get(at).isBase() && isIntact.test(sorted.get(at)))
        .mapToObj(at -> from(sorted.get(at), sorted.subList(at + 1, sorted.size()), isIntact))
        .toList();
  }

  private static Chain from(
      BackupPart base, List<BackupPart> rest, Predicate<BackupPart> isIntact) {
    // Changes without a base concern the chain that would be restored in their place.
    List<BackupPart> later =
        rest.stream()
            .filter(part -> part.cluster() == base.cluster())
            .takeWhile(part -> !(part.isBase() && isIntact.test(part)))
            .toList();
    List<BackupPart> path =
        path(base, later.stream().filter(part -> !isAfter(part, base)).filter(isIntact).toList());
    BackupPart end = path.isEmpty() ? base : path.getLast();
    return new Chain(
        base,
        path,
        later.stream()
            .filter(part -> isAfter(part, base) || part.revision() > end.revision())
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

  /** The base and the changes. */
  public List<BackupPart> parts() {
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

  /** What is missing, in one line; empty if the last part is the last one that was made. */
  public Optional<String> gap() {
    return beyond.map(part -> "a part before " + part.name() + " is missing");
  }
}
