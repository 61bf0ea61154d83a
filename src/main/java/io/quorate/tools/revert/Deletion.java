package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.tools.values.Values;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests that one command undoes, as {@link Grouping} has joined them. Immutable. */
public final class Deletion {
  private static final int NAMES_MAX = 3;

  /** In the order in which they began. */
  final List<Request> requests;

  Deletion(List<Request> requests) {
    this.requests = List.copyOf(requests);
  }

  /** Names it for a later command. */
  public DeletionId id() {
    long last = requests.get(requests.size() - 1).start().revision();
    return new DeletionId(first(), last, isRoutine());
  }

  Stream<Removal> removals() {
    return requests.stream().flatMap(it -> it.removals().stream());
  }

  Stream<Removal> significant() {
    return requests.stream().flatMap(Request::significant);
  }

  /** The revision at which it began. */
  public long first() {
    return requests.get(0).start().revision();
  }

  /** When it began; 0 if that is unknown. */
  public long unixSeconds() {
    return requests.get(0).start().unixSeconds();
  }

  NavigableSet<Long> times() {
    return new TreeSet<>(requests.stream().flatMap(Grouping::times).toList());
  }

  /** Whether controllers or applications make such deletions all day. */
  public boolean isRoutine() {
    return requests.get(0).cause().isRoutine();
  }

  /** Whether it may join unrelated deletions of an application, such as those of a queue. */
  boolean isScattered() {
    return kinds().isEmpty() && removals().map(Removal::directory).distinct().count() > 1;
  }

  /** The number of its keys, without the pods and the like that went with them. */
  public long keys() {
    return significant().mapToLong(it -> it.keys()).sum();
  }

  /** The key, or what all keys begin with. */
  public Bytes prefix() {
    return significant()
        .map(it -> it.key())
        .reduce((one, other) -> {
          int common = Arrays.mismatch(one.unsafeArray(), other.unsafeArray());
          return common < 0 ? one : one.slice(0, common);
        })
        .orElseThrow();
  }

  /** The namespaces of its objects, sorted. */
  public List<String> namespaces() {
    return significant()
        .flatMap(it -> it.object().stream())
        .map(ObjectKey::home)
        .filter(name -> !name.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** How many objects of each kind it has. */
  public SortedMap<String, Long> kinds() {
    return significant()
        .filter(it -> it.object().isPresent())
        .collect(
            Collectors.groupingBy(it -> it.last().kind(), TreeMap::new, Collectors.counting()));
  }

  /** What was deleted, in one line. */
  public String description() {
    List<String> titles =
        requests.stream().flatMap(it -> title(it.cause()).stream()).distinct().toList();
    if (removals().anyMatch(it -> it.object().isEmpty()) || (keys() == 1 && titles.isEmpty())) {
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
        .object()
        .filter(ObjectKey::isContainer)
        .map(it -> (it.is(ObjectKey.NAMESPACES) ? "namespace " : "CRD ") + it.name())
        .or(() -> ObjectKey.release(removal.key()).map(it -> "Helm release " + it.group(1)));
  }

  private static String some(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(NAMES_MAX, names.size())));
    return GoText.escape(first, "") + (names.size() > NAMES_MAX ? ", ..." : "");
  }
}
