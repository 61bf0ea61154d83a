package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.tools.values.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One row of the recycle bin: the deletions that were requested in close succession, in Kubernetes
 * or under one top-level prefix, and those that they have caused.
 */
public final class DeletionBurst {
  static final long PAUSE_SECONDS_MAX = 5;
  private static final int NAMES_MAX = 3;

  private final DeletionStart start;
  private final List<Removal> removals = new ArrayList<>();

  /** When its deletions began or ended. A tool may wait for one before it requests the next. */
  private final NavigableSet<Long> times = new TreeSet<>();

  private DeletionBurst(DeletionStart start) {
    this.start = start;
  }

  /** Groups the removals of {@code log}; newest first. */
  static List<DeletionBurst> of(RemovalLog log) {
    Deque<DeletionBurst> bursts = new ArrayDeque<>();
    Map<List<?>, List<DeletionBurst>> open = new HashMap<>();
    Map<Removal, DeletionBurst> byCause = new HashMap<>();
    for (Removal next :
        log.removals().stream()
            .filter(Removal::isRequested)
            .sorted(Comparator.comparingLong(it -> log.start(it).revision()))
            .toList()) {
      DeletionStart start = log.start(next);
      List<?> place =
          List.of(
              next.isRoutine,
              next.object.isPresent(),
              next.isRoutine ? next.directory() : next.application());
      List<DeletionBurst> recent = open.computeIfAbsent(place, any -> new ArrayList<>());
      recent.removeIf(
          it ->
              start.unixSeconds() == 0
                  || it.times.last() + PAUSE_SECONDS_MAX < start.unixSeconds());
      // An accident deletes what existed when it began, so new keys cannot prolong it.
      DeletionBurst burst =
          recent.stream()
              .filter(it -> next.created < it.first() && it.isNear(start.unixSeconds()))
              .findFirst()
              .orElse(null);
      if (burst == null) {
        burst = new DeletionBurst(start);
        recent.add(burst);
        bursts.addFirst(burst);
      }
      burst.removals.add(next);
      burst.times.addAll(
          List.of(start.unixSeconds(), next.isOpen ? start.unixSeconds() : next.unixSeconds));
      byCause.put(next, burst);
    }
    for (Removal next : log.removals()) {
      DeletionBurst burst = byCause.get(next.cause);
      if (burst != null && !next.isRequested()) {
        burst.removals.add(next);
      }
    }
    return List.copyOf(bursts);
  }

  private boolean isNear(long time) {
    return !times.subSet(time - PAUSE_SECONDS_MAX, true, time + PAUSE_SECONDS_MAX, true).isEmpty();
  }

  /** The requested ones first, in the order in which they began. */
  List<Removal> removals() {
    return removals;
  }

  private Stream<Removal> significant() {
    return removals.stream().filter(Removal::isSignificant);
  }

  /** The revision at which it began, which identifies it. */
  public long first() {
    return start.revision();
  }

  /** When it began; 0 if that is unknown. */
  public long unixSeconds() {
    return start.unixSeconds();
  }

  long lastSeconds() {
    return times.last();
  }

  /** Whether controllers or applications make such deletions all day. */
  public boolean isRoutine() {
    return removals.get(0).isRoutine;
  }

  /** The number of its keys, without the pods and the like that went with them. */
  public long keys() {
    return significant().mapToLong(it -> it.keys).sum();
  }

  /** The key, or what all keys begin with. */
  public Bytes prefix() {
    return significant()
        .map(it -> it.key)
        .reduce(
            (one, other) -> {
              int common = Arrays.mismatch(one.unsafeArray(), other.unsafeArray());
              return common < 0 ? one : one.slice(0, common);
            })
        .orElseThrow();
  }

  /** The namespaces of its objects, sorted. */
  public List<String> namespaces() {
    return significant()
        .flatMap(it -> it.object.stream())
        .map(ObjectKey::home)
        .filter(name -> !name.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** How many objects of each kind it has. */
  public SortedMap<String, Long> kinds() {
    return significant()
        .filter(it -> it.object.isPresent())
        .collect(Collectors.groupingBy(it -> it.kind, TreeMap::new, Collectors.counting()));
  }

  /** What was deleted, in one line. */
  public String description() {
    List<String> titles =
        removals.stream()
            .filter(Removal::isRequested)
            .flatMap(it -> title(it).stream())
            .distinct()
            .toList();
    if (kinds().isEmpty() || (keys() == 1 && titles.isEmpty())) {
      return Values.line(prefix()) + (keys() == 1 ? "" : "*");
    }
    List<String> counts =
        kinds().entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .map(it -> it.getValue() + " " + it.getKey())
            .toList();
    boolean isPlaceNamed =
        namespaces().stream().allMatch(name -> titles.contains("namespace " + name));
    return (titles.isEmpty() ? "" : some(titles) + ": ")
        + some(counts)
        + (isPlaceNamed ? "" : " in " + some(namespaces()));
  }

  private static Optional<String> title(Removal removal) {
    return removal
        .object
        .filter(ObjectKey::isContainer)
        .map(it -> (it.is(ObjectKey.NAMESPACES) ? "namespace " : "CRD ") + it.name())
        .or(() -> ObjectKey.release(removal.key).map(it -> "Helm release " + it.group(1)));
  }

  private static String some(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(NAMES_MAX, names.size())));
    return GoText.escape(first, "") + (names.size() > NAMES_MAX ? ", ..." : "");
  }
}
