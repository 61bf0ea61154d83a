package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.TimeText;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the deletions in a cluster's history, and finds those that a command means. For one thread;
 * blocks.
 */
public final class RecycleBin {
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
      Span span =
          new Span(
              since.isEmpty() ? 0 : clock.time(since, zone),
              until.isEmpty() ? Long.MAX_VALUE : clock.time(until, zone),
              withRoutine);
      if (span.since > span.until) {
        throw new BadPointException("the span of time ends before it begins");
      }
      return span;
    }
  }

  /**
   * A page of the list.
   *
   * @param notes what it does not show, in sentences
   */
  public record Listing(List<DeletionBurst> bursts, List<String> notes) {}

  private final ClusterTimeline cluster;
  private final Scope scope;
  private final KeyState present;
  private final Bytes prefix;
  private final RemovalLog log;
  private final List<DeletionBurst> bursts;
  private final Selector selector;

  private RecycleBin(
      ClusterTimeline cluster, Scope scope, KeyState present, Predicate<Removal> isWanted) {
    this.cluster = cluster;
    this.scope = scope;
    this.present = present;
    String root =
        scope.namespace().map(KubernetesNamespace::root).orElseGet(() -> rootOf(scope, present));
    // An object's owner and namespace are under other prefixes.
    boolean isInRoot =
        scope.prefix().startsWith(Bytes.utf8(root)) && cluster.mayRead(Interval.prefix(root));
    this.prefix = isInRoot ? Bytes.utf8(root) : scope.prefix();
    this.log = new RemovalLog(cluster, root, Interval.prefix(prefix), scope, present, isWanted);
    this.bursts = DeletionBurst.of(log);
    this.selector = new Selector(cluster, log, root, Bytes.utf8(root).startsWith(prefix));
  }

  /**
   * Reads the history of {@code scope}. Of a very long one, it reads the part around {@code until}.
   */
  public static RecycleBin read(
      ClusterTimeline cluster, Scope scope, KeyState present, long until) {
    return new RecycleBin(cluster, scope, present, it -> it.unixSeconds <= until);
  }

  private static String rootOf(Scope scope, KeyState present) {
    String given = scope.prefix().utf8().replaceFirst("/?$", "/");
    Bytes probe = Bytes.utf8(given + "namespaces/kube-system");
    return scope.keys().contains(probe) && present.get(probe).isPresent()
        ? given
        : KubernetesNamespace.ROOT;
  }

  /** The prefix with which a command reverts all of a listed deletion; empty if it needs none. */
  public Bytes prefix() {
    return prefix;
  }

  /**
   * The newest deletions with a key that passes the filters.
   *
   * @param namespace empty for any
   * @param kind a kind or a resource, in any case; empty for any
   */
  public Listing list(Span span, String namespace, String kind, long limit) {
    Predicate<Removal> matches =
        it ->
            scope.overlaps(it)
                && selector.mayBeIn(it, namespace)
                && (kind.isEmpty() || it.is(key -> key.hasKind(kind, it.kind)));
    LongPredicate isWithin = time -> time == 0 || (span.since() <= time && time <= span.until());
    Map<Boolean, List<DeletionBurst>> byHidden =
        bursts.stream()
            .filter(
                it ->
                    it.removals().stream()
                        .anyMatch(
                            one ->
                                one.isSignificant()
                                    && ((!one.isOpen && isWithin.test(one.unixSeconds))
                                        || isWithin.test(log.start(one.cause).unixSeconds()))))
            .filter(it -> it.removals().stream().anyMatch(matches))
            .collect(Collectors.partitioningBy(it -> it.isRoutine() && !span.withRoutine()));
    List<DeletionBurst> found = byHidden.getOrDefault(false, List.of());
    long hidden =
        byHidden.getOrDefault(true, List.of()).stream().mapToLong(DeletionBurst::keys).sum();
    List<String> notes = new ArrayList<>();
    if (found.size() > limit) {
      notes.add(
          "These are the latest %d of %d deletions; narrow the list to see others."
              .formatted(limit, found.size()));
    }
    if (found.isEmpty() && hidden == 0 && KubernetesNamespace.isName(prefix.utf8())) {
      notes.add("This list is for a key prefix. For a Kubernetes namespace, give --namespace.");
    }
    if (hidden > 0) {
      notes.add(
          "Hidden as routine: %d %s (see --all).".formatted(hidden, hidden == 1 ? "key" : "keys"));
    }
    if (log.isTruncated()) {
      notes.add(
          "Deletions before %s were not read; give an earlier --until, or a prefix."
              .formatted(TimeText.of(log.removals().get(0).unixSeconds)));
    }
    return new Listing(found.stream().limit(limit).toList(), notes);
  }

  /** Whether all keys of {@code burst} exist again. */
  public boolean isUndone(DeletionBurst burst) {
    return selector.isUndone(burst, Scope.of(Interval.prefix(prefix)), present);
  }

  /**
   * The keys in {@code scope} of one deletion.
   *
   * @param withRoutine whether to add what else was deleted beside it
   * @throws BadPointException if there are none
   */
  public static Selection select(
      ClusterTimeline cluster, Scope scope, KeyState present, DeletionId id, boolean withRoutine) {
    RecycleBin bin = new RecycleBin(cluster, scope, present, it -> it.revision <= id.last());
    return DeletionBurst.find(id, bin.log, bin.inScope().toList(), !scope.prefix().isEmpty())
        .map(burst -> bin.select(burst, withRoutine))
        .orElseThrow(() -> DeletionId.unknown(id.toString()));
  }

  Selection select(DeletionBurst burst, boolean withRoutine) {
    return selector.select(burst, scope, withRoutine);
  }

  /**
   * The keys whose deletion began in {@code span}.
   *
   * @throws BadPointException if there are none, or the history does not know the times
   */
  public Selection select(Span span) {
    Inspector inspector = cluster.inspector();
    return selector.select(
        inspector.revisionAt(span.since() - 1) + 1,
        span.until() == Long.MAX_VALUE ? present.revision() : inspector.revisionAt(span.until()),
        scope,
        span.withRoutine());
  }

  private Stream<DeletionBurst> inScope() {
    return bursts.stream().filter(burst -> burst.removals().stream().anyMatch(scope::overlaps));
  }

  /** The latest deletion in the scope, followed by those that may be meant instead. */
  List<DeletionBurst> candidates() {
    List<DeletionBurst> found = scope.namespace().isPresent() ? inNamespace() : underPrefix();
    List<DeletionBurst> candidates = new ArrayList<>();
    KeyState beforeNext = present;
    for (int i = 0; i < found.size() && candidates.size() < CANDIDATES_MAX; i++) {
      DeletionBurst burst = found.get(i);
      // Keys that had returned before a later deletion belong to that one.
      if (i == 0
          || i > COMPARED_MAX
          || !(selector.isUndone(burst, scope, present)
              || selector.isUndone(burst, scope, beforeNext))) {
        candidates.add(burst);
      }
      beforeNext = cluster.at(burst.first() - 1);
    }
    return candidates;
  }

  /** Turnover is only evidence, so a later routine deletion of plain keys may be the accident. */
  private List<DeletionBurst> underPrefix() {
    List<DeletionBurst> unusual = inScope().filter(it -> !it.isRoutine()).toList();
    return Stream.concat(
            unusual.stream(),
            inScope()
                .takeWhile(DeletionBurst::isRoutine)
                .filter(it -> unusual.isEmpty() || it.kinds().isEmpty()))
        .toList();
  }

  private List<DeletionBurst> inNamespace() {
    Function<DeletionBurst, Optional<Removal>> ownKey =
        burst ->
            burst.removals().stream()
                .filter(it -> it.keys == 1 && scope.keys().contains(it.key))
                .findFirst();
    DeletionBurst own =
        inScope().filter(it -> ownKey.apply(it).isPresent()).findFirst().orElse(null);
    if (own == null) {
      return inScope().filter(it -> !it.isRoutine()).toList();
    }
    Removal removal = ownKey.apply(own).orElseThrow();
    long start = log.exactStart(removal.cause).revision();
    Predicate<DeletionBurst> isRival =
        it ->
            !it.isRoutine()
                && (it.first() < start
                    ? own.unixSeconds() - it.lastSeconds() <= LEAD_SECONDS_MAX
                    : it.first() > removal.revision
                        && cluster
                            .at(it.first() - 1)
                            .get(removal.key)
                            .filter(kv -> kv.modRevision() > removal.revision)
                            .isPresent());
    return inScope().filter(it -> ownKey.apply(it).isPresent() || isRival.test(it)).toList();
  }
}
