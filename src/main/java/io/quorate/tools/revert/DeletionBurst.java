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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One row of the recycle bin: the deletions that were requested in close succession, in Kubernetes
 * or under one top-level prefix, and those that they have caused.
 */
public final class DeletionBurst {
  static final long PAUSE_SECONDS_MAX = 5;
  private static final int NAMES_MAX = 3;

  /** How long a tool is assumed to wait for one deletion before it requests the next. */
  private static final long WAIT_SECONDS_MAX = 120;

  /** How many bursts in one place can still grow. */
  private static final int OPEN_MAX = 100;

  private final DeletionStart start;
  private final List<Removal> removals = new ArrayList<>();

  /** When its deletions began or ended. */
  private final NavigableSet<Long> times = new TreeSet<>();

  private long last;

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
      List<DeletionBurst> recent =
          open.computeIfAbsent(place(next, next.isRoutine), any -> new ArrayList<>());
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
        recent.subList(Math.min(OPEN_MAX, recent.size()), recent.size()).clear();
        recent.add(burst);
        bursts.addFirst(burst);
      }
      burst.removals.add(next);
      burst.last = start.revision();
      burst.times.add(start.unixSeconds());
      if (!next.isOpen && next.unixSeconds - start.unixSeconds() <= WAIT_SECONDS_MAX) {
        burst.times.add(next.unixSeconds);
      }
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

  private static List<?> place(Removal removal, boolean isRoutine) {
    return List.of(
        isRoutine,
        removal.object.isPresent(),
        removal.keys > 1,
        isRoutine ? removal.directory() : removal.application());
  }

  /**
   * Joins the {@code bursts} that have the requests of {@code id} by now.
   *
   * @param mayLackEnds whether its first and last request may be outside the log
   */
  static Optional<DeletionBurst> find(
      DeletionId id, RemovalLog log, List<DeletionBurst> bursts, boolean mayLackEnds) {
    Predicate<Removal> isWithin =
        it ->
            it.isRequested()
                && it.created < id.first()
                && id.first() <= log.start(it).revision()
                && log.start(it).revision() <= id.last();
    Set<List<?>> places =
        log.removals().stream()
            .filter(isWithin)
            .filter(it -> List.of(id.first(), id.last()).contains(log.start(it).revision()))
            .map(it -> place(it, id.isRoutine()))
            .collect(Collectors.toSet());
    Predicate<Removal> isInPlace =
        it -> places.isEmpty() ? mayLackEnds : places.contains(place(it, id.isRoutine()));
    return bursts.stream()
        .filter(
            it ->
                it.isRoutine() == id.isRoutine()
                    && it.removals.stream().anyMatch(isWithin.and(isInPlace)))
        .reduce(
            (later, earlier) -> {
              earlier.removals.addAll(later.removals);
              earlier.times.addAll(later.times);
              return earlier;
            });
  }

  /** Names it for a later command. */
  public DeletionId id() {
    return new DeletionId(first(), last, isRoutine());
  }

  boolean isNear(long time) {
    return !times.subSet(time - PAUSE_SECONDS_MAX, true, time + PAUSE_SECONDS_MAX, true).isEmpty();
  }

  /** Its first request, and then the others. */
  List<Removal> removals() {
    return removals;
  }

  private Stream<Removal> significant() {
    return removals.stream().filter(Removal::isSignificant);
  }

  /** The revision at which it began. */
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

  /** Whether it may join unrelated deletions of an application, such as those of a queue. */
  boolean isScattered() {
    return kinds().isEmpty() && removals.stream().map(Removal::directory).distinct().count() > 1;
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
