package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.Plural;
import io.quorate.client.Interval;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.TimeText;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists deletions, and finds those that a command means. For one thread; blocks. */
public final class Deletions {
  /** A namespace may have been emptied so long before it was deleted. */
  private static final long LEAD_SECONDS_MAX = 120;

  private static final int CANDIDATES_MAX = 10;

  /** Older deletions count as candidates without being compared with the present. */
  private static final int COMPARED_MAX = 50;

  /**
   * The deletions that began in a span of time, which includes both seconds.
   *
   * @param withRoutine whether routine deletions count
   */
  public record Span(long since, long until, boolean withRoutine) {
    /**
     * Reads times as people type them; an empty one is no bound.
     *
     * @throws BadPointException if they are invalid
     */
    public static Span parse(
        String since, String until, boolean withRoutine, Inspector clock, ZoneId zone) {
      long first = since.isEmpty() ? 0 : clock.time(since, zone);
      long last = until.isEmpty() ? Long.MAX_VALUE : clock.time(until, zone);
      if (first > last) {
        throw new BadPointException("the span of time ends before it begins");
      }
      return new Span(first, last, withRoutine);
    }

    private boolean mayHave(Request request) {
      LongPredicate isWithin = time -> time == 0 || (since <= time && time <= until);
      return isWithin.test(request.start().unixSeconds())
          || request.significant().anyMatch(it -> !it.isOpen() && isWithin.test(it.unixSeconds()));
    }
  }

  /**
   * A page of the list.
   *
   * @param notes what it does not show, in sentences
   */
  public record Listing(List<Deletion> deletions, List<String> notes) {}

  private final RemovalLog log;
  private final Scope scope;
  private final List<Deletion> all;

  private Deletions(RemovalLog log) {
    this.log = log;
    this.scope = log.scope;
    this.all = Grouping.of(log.removals());
  }

  /** Reads the history of {@code scope}; of a very long one, the part around {@code until}. */
  public static Deletions read(ClusterTimeline cluster, Scope scope, KeyState present, long until) {
    return new Deletions(new RemovalLog(cluster, scope, present, it -> it.unixSeconds() <= until));
  }

  /** The prefix with which a command reverts all of a listed deletion; empty if it needs none. */
  public Bytes prefix() {
    return log.prefix;
  }

  /**
   * The newest deletions with a key that passes the filters.
   *
   * @param namespace empty for any
   * @param kind a kind or a resource, in any case; empty for any
   */
  public Listing list(Span span, String namespace, String kind, long limit) {
    Scope home =
        namespace.isEmpty() ? scope : Scope.of(new KubernetesNamespace(log.root, namespace));
    Predicate<Removal> matches =
        it ->
            scope.overlaps(it)
                && home.overlaps(it)
                && (kind.isEmpty() || it.is(key -> key.hasKind(kind, it.last().kind())));
    Map<Boolean, List<Deletion>> byHidden =
        all.stream()
            .filter(it -> it.requests.stream().anyMatch(span::mayHave))
            .filter(it -> it.removals().anyMatch(matches))
            .collect(Collectors.partitioningBy(it -> it.isRoutine() && !span.withRoutine()));
    List<Deletion> found = byHidden.getOrDefault(false, List.of());
    long hidden = byHidden.getOrDefault(true, List.of()).stream().mapToLong(Deletion::keys).sum();
    List<String> notes = new ArrayList<>();
    if (found.size() > limit) {
      notes.add(
          "These are the latest %d of %d deletions; narrow the list to see others."
              .formatted(limit, found.size()));
    }
    if (found.isEmpty() && hidden == 0 && KubernetesNamespace.isName(prefix().utf8())) {
      notes.add(
          Advice.NAMESPACE_FILTER.after(
              "This list is for a key prefix. For a Kubernetes namespace,"));
    }
    if (hidden > 0) {
      notes.add(Advice.SHOW_ROUTINE.after("Hidden as routine: " + Plural.of(hidden, "key")));
    }
    if (log.truncatedSeconds >= 0) {
      notes.add(
          Advice.EARLIER_END.after(
              "Deletions before " + TimeText.of(log.truncatedSeconds) + " were not read;"));
    }
    return new Listing(found.stream().limit(limit).toList(), notes);
  }

  /** Whether all keys of {@code deletion} exist again. */
  public boolean isUndone(Deletion deletion) {
    return isUndone(deletion, Scope.of(Interval.prefix(prefix())), log.present);
  }

  private boolean isUndone(Deletion deletion, Scope within, KeyState state) {
    // The revert of a namespace leaves pods and the like to Kubernetes.
    Predicate<Bytes> isLeft = key -> within.namespace().isPresent() && log.isRoutine(key);
    return deletion.keys() <= Selector.LISTED_KEYS_MAX
        && (!deletion.isRoutine() || deletion.kinds().isEmpty())
        && new Comparison(log, state)
            .missing(deletion.significant(), isLeft.negate().and(within::contains), Long.MAX_VALUE)
            .isEmpty();
  }

  /**
   * The keys in {@code scope} of one deletion.
   *
   * @param withRoutine whether to add what else was deleted beside it
   * @throws BadPointException if there are none
   */
  public static Selection select(
      ClusterTimeline cluster, Scope scope, KeyState present, DeletionId id, boolean withRoutine) {
    Deletions history =
        new Deletions(new RemovalLog(cluster, scope, present, it -> it.revision() <= id.last()));
    return history.selector().select(history.find(id), withRoutine);
  }

  Selector selector() {
    return new Selector(log, all);
  }

  /** Joins the deletions that have the requests of {@code id} by now. */
  private Deletion find(DeletionId id) {
    Function<Deletion, Stream<Removal>> within =
        deletion ->
            deletion.requests.stream()
                .map(Request::cause)
                .filter(it -> it.created() < id.first() && id.first() <= it.start().revision())
                .filter(it -> it.start().revision() <= id.last());
    Set<List<?>> places =
        all.stream()
            .flatMap(within)
            .filter(it -> List.of(id.first(), id.last()).contains(it.start().revision()))
            .map(it -> Grouping.place(it, id.isRoutine()))
            .collect(Collectors.toSet());
    // Its first and last request may be outside a given prefix.
    boolean isAnywhere = places.isEmpty() && !scope.prefix().isEmpty();
    Predicate<Removal> isInPlace =
        it -> isAnywhere || places.contains(Grouping.place(it, id.isRoutine()));
    List<Request> requests =
        inScope()
            .filter(it -> it.isRoutine() == id.isRoutine() && within.apply(it).anyMatch(isInPlace))
            .flatMap(it -> it.requests.stream())
            .sorted(Comparator.comparingLong(it -> it.start().revision()))
            .toList();
    if (requests.isEmpty()) {
      throw DeletionId.unknown(id.toString());
    }
    return new Deletion(requests);
  }

  /**
   * The keys whose deletion began in {@code span}.
   *
   * @throws BadPointException if there are none, or the history does not know the times
   */
  public Selection select(Span span) {
    return selector().select(span);
  }

  private Stream<Deletion> inScope() {
    return all.stream().filter(deletion -> deletion.removals().anyMatch(scope::overlaps));
  }

  /** The latest deletion in the scope, followed by those that may be meant instead. */
  List<Deletion> candidates() {
    List<Deletion> found = scope.namespace().isPresent() ? inNamespace() : underPrefix();
    List<Deletion> candidates = new ArrayList<>();
    KeyState beforeNext = log.present;
    for (int i = 0; i < found.size() && candidates.size() < CANDIDATES_MAX; i++) {
      Deletion deletion = found.get(i);
      // Keys that had returned before a later deletion belong to that one.
      boolean hadEnded = deletion.id().last() <= beforeNext.revision();
      if (i == 0
          || i > COMPARED_MAX
          || !(isUndone(deletion, scope, log.present)
              || (hadEnded && isUndone(deletion, scope, beforeNext)))) {
        candidates.add(deletion);
      }
      beforeNext = log.cluster.at(deletion.first() - 1);
    }
    return candidates;
  }

  /** Turnover is only evidence, so a later routine deletion of plain keys may be the accident. */
  private List<Deletion> underPrefix() {
    List<Deletion> unusual = inScope().filter(it -> !it.isRoutine()).toList();
    Stream<Deletion> later = inScope().takeWhile(Deletion::isRoutine);
    Predicate<Deletion> mayBeMeant = it -> unusual.isEmpty() || it.kinds().isEmpty();
    return Stream.concat(unusual.stream(), later.filter(mayBeMeant)).toList();
  }

  private List<Deletion> inNamespace() {
    Predicate<Removal> isOwn = it -> it.keys() == 1 && scope.keys().contains(it.key());
    Deletion own = inScope().filter(it -> it.removals().anyMatch(isOwn)).findFirst().orElse(null);
    if (own == null) {
      return inScope().filter(it -> !it.isRoutine()).toList();
    }
    Removal removal = own.removals().filter(isOwn).findFirst().orElseThrow();
    Predicate<Deletion> isLead =
        it ->
            it.first() < removal.start().revision()
                && own.unixSeconds() - it.times().last() <= LEAD_SECONDS_MAX;
    long back = log.nextWrite(removal.key(), removal.revision());
    Predicate<Deletion> isRival = it -> !it.isRoutine() && (isLead.test(it) || it.first() > back);
    return inScope().filter(it -> it.removals().anyMatch(isOwn) || isRival.test(it)).toList();
  }
}
