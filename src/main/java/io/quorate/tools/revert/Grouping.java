package io.quorate.tools.revert;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Groups removals into deletions, as a pure function.
 *
 * <p>The store records which keys each revision has removed, but not who asked for it. Two passes
 * infer that, both in the order in which the removals began.
 *
 * <p>The first forms <em>requests</em>. Kubernetes deletes an object after the deletion of its
 * owner, namespace, definition or service has begun, however much later. Such a removal joins the
 * earliest request among those parents. Any other removal begins a request.
 *
 * <p>The second forms <em>deletions</em>. A tool sends its next request when the last has begun or
 * ended, so a request joins the earliest deletion for which all of this holds:
 *
 * <ul>
 *   <li>It has the same top-level prefix. {@link Routine} requests join only each other, and only
 *       within a directory, or else they would connect all deletions of a day.
 *   <li>One of its requests began or ended within {@link #PAUSE_SECONDS_MAX}.
 *   <li>It began after the keys were created, so that new keys cannot prolong it for ever.
 * </ul>
 *
 * <p>Each removal ends up in exactly one deletion. The result is a guess, which can join unrelated
 * requests and split a slow script. It therefore chooses only what a revert writes, and {@link
 * Comparison} reports the rest.
 */
final class Grouping {
  static final long PAUSE_SECONDS_MAX = 5;

  /** How long a tool is assumed to wait for the end of a request. */
  private static final long WAIT_SECONDS_MAX = 120;

  /** How many deletions in one place can still grow. */
  private static final int OPEN_MAX = 100;

  private record Parent(Removal removal, List<Removal> request) {
    boolean hasCaused(Removal other) {
      return other.created() < removal.revision()
          && (!removal.isOpen() || other.revision() < removal.openUntil());
    }
  }

  private record Open(long first, List<Request> requests, NavigableSet<Long> times) {}

  private Grouping() {}

  /** The deletions, newest first. */
  static List<Deletion> of(List<Removal> removals) {
    Deque<List<Request>> deletions = new ArrayDeque<>();
    Map<List<?>, List<Open>> byPlace = new HashMap<>();
    for (Request next : requests(removals)) {
      Removal cause = next.cause();
      long time = next.start().unixSeconds();
      List<Open> open =
          byPlace.computeIfAbsent(place(cause, cause.isRoutine()), any -> new ArrayList<>());
      open.removeIf(it -> time == 0 || it.times().last() + PAUSE_SECONDS_MAX < time);
      Open joined =
          open.stream()
              .filter(it -> cause.created() < it.first() && isNear(it.times(), time))
              .findFirst()
              .orElse(new Open(next.start().revision(), new ArrayList<>(1), new TreeSet<>()));
      if (joined.requests().isEmpty()) {
        open.subList(Math.min(OPEN_MAX, open.size()), open.size()).clear();
        open.add(joined);
        deletions.addFirst(joined.requests());
      }
      joined.requests().add(next);
      times(next).forEach(joined.times()::add);
    }
    return deletions.stream().map(Deletion::new).toList();
  }

  private static List<Request> requests(List<Removal> removals) {
    Comparator<Removal> byStart = Comparator.comparingLong(it -> it.start().revision());
    List<List<Removal>> requests = new ArrayList<>();
    Set<String> wanted = removals.stream().flatMap(Grouping::parents).collect(Collectors.toSet());
    Map<String, Parent> begun = new HashMap<>();
    for (Removal next : removals.stream().sorted(byStart).toList()) {
      List<Removal> request =
          parents(next)
              .flatMap(name -> Stream.ofNullable(begun.get(name)))
              .filter(parent -> parent.hasCaused(next))
              .map(Parent::request)
              .min(Comparator.comparing(it -> it.get(0), byStart))
              .orElse(new ArrayList<>(1));
      if (request.isEmpty()) {
        requests.add(request);
      }
      request.add(next);
      Stream.of(next.key().utf8(), next.last().uid())
          .filter(name -> next.object().isPresent() && !name.isEmpty() && wanted.contains(name))
          .forEach(name -> begun.put(name, new Parent(next, request)));
    }
    return requests.stream().map(it -> new Request(List.copyOf(it))).toList();
  }

  /** Their UIDs or keys. */
  private static Stream<String> parents(Removal removal) {
    Stream<ObjectKey> keys = removal.object().stream().flatMap(ObjectKey::parents);
    return Stream.concat(removal.owners().stream(), keys.map(it -> it.key().utf8()));
  }

  static List<?> place(Removal removal, boolean isRoutine) {
    return List.of(isRoutine, isRoutine ? removal.directory() : removal.application());
  }

  /** When the next request may follow {@code request}. */
  static Stream<Long> times(Request request) {
    long start = request.start().unixSeconds();
    long end = request.cause().unixSeconds();
    return Stream.of(
        start, request.cause().isOpen() || end - start > WAIT_SECONDS_MAX ? start : end);
  }

  static boolean isNear(NavigableSet<Long> times, long time) {
    return !times.subSet(time - PAUSE_SECONDS_MAX, time + PAUSE_SECONDS_MAX + 1).isEmpty();
  }
}
