package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.PastReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns requests into the state that undoes them. For one selection and one thread; blocks. */
final class Selector {
  /** For so long after a deletion has begun, a change of a dependent counts as its effect. */
  private static final long EFFECT_SECONDS_MAX = 60;

  /** The keys of a larger deletion are only streamed, and only for a revert. */
  static final int LISTED_KEYS_MAX = 100_000;

  private final RemovalLog log;
  private final List<Deletion> all;
  private final ClusterTimeline cluster;
  private final Scope scope;
  private final String root;
  private final List<Selection.Part> parts = new ArrayList<>();
  private final DeletedKeys plain;
  private final DeletedKeys objects;

  Selector(RemovalLog log, List<Deletion> all) {
    this.log = log;
    this.all = all;
    this.cluster = log.cluster;
    this.scope = log.scope;
    this.root = log.root;
    this.plain = new DeletedKeys(cluster);
    this.objects = new DeletedKeys(cluster);
  }

  /** With {@code withRoutine}, it adds what else was deleted at its time and in its namespaces. */
  Selection select(Deletion deletion, boolean withRoutine) {
    Removal first = deletion.requests.get(0).cause();
    Function<Removal, List<?>> home =
        it -> List.of(it.application(), it.object().map(ObjectKey::home));
    Set<List<?>> homes = deletion.removals().map(home).collect(Collectors.toSet());
    NavigableSet<Long> times = deletion.times();
    LongPredicate isNear =
        it -> Grouping.isNear(times, it) && times.first() - 1 <= it && it <= times.last() + 1;
    Set<Request> chosen = new LinkedHashSet<>(deletion.requests);
    requests()
        .filter(it -> withRoutine && homes.contains(home.apply(it.cause())))
        .filter(it -> isNear.test(it.cause().unixSeconds()))
        .forEach(chosen::add);

    // The deletion may have begun earlier, or gone on, in what the history lacks.
    long earliest = deletion.unixSeconds() - Grouping.PAUSE_SECONDS_MAX;
    long latest = deletion.removals().mapToLong(Removal::unixSeconds).max().orElseThrow();
    long from = deletion.unixSeconds() == 0 ? 0 : revisionAt(earliest - 1, 0);
    long to = revisionAt(latest + Grouping.PAUSE_SECONDS_MAX, Long.MAX_VALUE);
    to = deletion.unixSeconds() == 0 ? Long.MAX_VALUE : to;
    Coverage.Builder coverage = log.coverage(from + 1, to, deletion.first());
    boolean isAtomic = first.is(ObjectKey::isContainer) || (first.keys() > 1 && chosen.size() == 1);
    if (from == 0
        && log.oldest() > 1
        && !isAtomic
        && earliest <= cluster.inspector().reach().getFirstUnixSeconds()) {
      coverage.addGapsBuilder().setFirst(1).setLast(log.oldest());
    }
    Coverage relevant = PastReads.narrow(coverage.build(), relevantTo(deletion));
    return select(List.copyOf(chosen), from == 0 ? deletion.first() - 1 : from, to, relevant);
  }

  /** The requests that began, or removed a key, in {@code span}. */
  Selection select(Deletions.Span span) {
    long from = cluster.inspector().revisionAt(span.since() - 1);
    long to =
        span.until() == Long.MAX_VALUE
            ? log.present.revision()
            : cluster.inspector().revisionAt(span.until());
    LongPredicate isWithin = revision -> from < revision && revision <= to;
    Predicate<Removal> hasEnded = it -> !it.isOpen() && isWithin.test(it.revision());
    List<Request> chosen =
        requests()
            .filter(it -> span.withRoutine() || !it.cause().isRoutine())
            .filter(
                it -> isWithin.test(it.start().revision()) || it.significant().anyMatch(hasEnded))
            .toList();
    return select(chosen, from, to, log.coverage(from + 1, to, from + 1).build());
  }

  private Selection select(List<Request> chosen, long from, long to, Coverage coverage) {
    Map<Removal, DeletionStart> starts = new LinkedHashMap<>();
    chosen.stream()
        .filter(it -> it.removals().stream().anyMatch(scope::overlaps))
        .forEach(it -> addStarts(it, starts));
    addParts(starts);
    if (parts.isEmpty()) {
      throw new BadPointException(
          Advice.LIST_ROUTINE.after("no deletion of these keys began then, except routine ones;"));
    }
    List<String> assumed =
        starts.values().stream().flatMap(it -> it.assumption().stream()).distinct().toList();
    Predicate<Bytes> isPlain = plain::contains;
    Comparison.Undone undone =
        new Comparison.Undone(
            starts.keySet().stream().map(Removal::revision).collect(Collectors.toSet()),
            isPlain.or(objects::contains),
            parts.stream()
                .map(Selection.Part::past)
                .filter(DeletedKeys.AtOnce.class::isInstance)
                .toList(),
            Math.max(from, log.oldest()),
            chosen.stream().mapToLong(it -> it.start().revision()).summaryStatistics(),
            Math.min(to, log.present.revision()));
    Coverage lacking = PastReads.narrow(coverage, scope::overlaps);
    long before = parts.stream().mapToLong(part -> part.past().revision()).min().orElseThrow();
    Supplier<RemovalLog> latest = log.latest;
    Remainder previewed = undone.remainder(() -> log);
    return new Selection(
        scope, before, parts, () -> lacking, assumed, previewed, () -> undone.remainder(latest));
  }

  private Stream<Request> requests() {
    return all.stream().flatMap(it -> it.requests.stream());
  }

  /** A deletion damages its dependents before it reaches them, as by failing a Job. */
  private void addStarts(Request request, Map<Removal, DeletionStart> starts) {
    if (request.cause().last().isOpaque() && request.cause().is(ObjectKey::isContainer)) {
      throw DeletionStart.unknownFor(request.cause().object().orElseThrow());
    }
    DeletionStart cause = log.exactStart(request.cause());
    for (Removal removal : request.removals().stream().filter(scope::overlaps).toList()) {
      boolean hasOwnChange =
          request.isSignificant(removal)
              && removal.last().revision() > cause.revision()
              && (removal.created() > cause.revision()
                  || removal.is(it -> it.is("secrets", "configmaps"))
                  || removal.last().unixSeconds() - cause.unixSeconds() > EFFECT_SECONDS_MAX);
      starts.put(removal, hasOwnChange ? log.exactStart(removal) : cause);
    }
  }

  private void addParts(Map<Removal, DeletionStart> starts) {
    boolean isNamespace = scope.namespace().isPresent();
    boolean mayReadRoot = Bytes.utf8(root).startsWith(log.prefix);
    boolean isListed =
        isNamespace || starts.keySet().stream().mapToLong(Removal::keys).sum() <= LISTED_KEYS_MAX;
    Map<ObjectKey, Long> containers = new LinkedHashMap<>();
    for (Map.Entry<Removal, DeletionStart> entry : starts.entrySet()) {
      Removal removal = entry.getKey();
      long before = Math.max(entry.getValue().revision() - 1, log.oldest());
      Function<Interval, KeyState> atOnce =
          keys ->
              new DeletedKeys.AtOnce(
                  cluster.at(before),
                  cluster.at(removal.revision()),
                  key -> keys.contains(key) && scope.contains(key));
      DeletedKeys into =
          isNamespace || (mayReadRoot && removal.object().isPresent()) ? objects : plain;
      boolean isAlone =
          starts.size() == 1 && removal.object().isEmpty() && !scope.keys().isSingle();
      if (isAlone || (removal.names().isEmpty() && !isListed)) {
        // The log omits the keys with a lease that a revision has deleted with the others.
        Interval keys = scope.under(isAlone ? removal.application() : removal.key());
        parts.add(new Selection.Part(atOnce.apply(keys), List.of(keys), Optional.empty()));
      } else if (removal.names().isEmpty()) {
        Interval keys = scope.under(removal.key());
        atOnce
            .apply(keys)
            .forEach(
                keys,
                Range.Parts.KEYS,
                kv ->
                    into.add(
                        kv.key(), before, kv.version() == KeyState.LOST ? 0 : kv.modRevision()));
      } else if (removal.created() <= before && before < removal.revision()) {
        removal.names().stream()
            .filter(scope::contains)
            .forEach(key -> into.add(key, before, removal.last().revision()));
      }
      if (removal.is(ObjectKey::isContainer) && (removal.isOpen() || isNamespace)) {
        containers.merge(removal.object().orElseThrow(), before, Math::min);
      }
    }
    containers.forEach((container, before) -> addContents(container, cluster.at(before)));
    List<Interval> ownersFirst = objects.intervals(Removal::directoryOf);
    ownersFirst.sort(
        Comparator.comparingInt(
            it -> ObjectKey.rank(ObjectKey.of(root, it.key()).orElseThrow().resource())));
    parts.add(new Selection.Part(plain, plain.intervals(Removal::applicationOf), Optional.empty()));
    parts.add(new Selection.Part(objects, ownersFirst, Optional.of(root)));
    parts.removeIf(part -> part.intervals().isEmpty());
  }

  private void addContents(ObjectKey container, KeyState past) {
    List<Interval> contents =
        container.is(ObjectKey.NAMESPACES)
            ? new KubernetesNamespace(root, container.name()).intervals(List.of(past))
            : List.of(Interval.prefix(root + container.definedResource() + "/"));
    for (Interval interval : contents) {
      try (Stream<KeyValue> pairs = past.read(interval, Range.Parts.KEYS)) {
        pairs
            .map(KeyValue::key)
            .filter(key -> scope.contains(key) && ObjectKey.of(root, key).isPresent())
            .filter(key -> !objects.contains(key))
            .forEach(key -> objects.add(key, past.revision(), 0));
      }
    }
  }

  /** The prefixes under which {@code deletion} may have had more keys. */
  private Predicate<Bytes> relevantTo(Deletion deletion) {
    List<Scope> places = new ArrayList<>();
    deletion.namespaces().stream()
        .filter(KubernetesNamespace::isName)
        .forEach(name -> places.add(Scope.of(new KubernetesNamespace(root, name))));
    deletion
        .removals()
        .flatMap(it -> it.object().stream())
        .filter(it -> it.namespace().isEmpty() && !it.is(ObjectKey.NAMESPACES))
        .map(it -> it.is(ObjectKey.DEFINITIONS) ? it.definedResource() : it.resource())
        .distinct()
        .forEach(resource -> places.add(Scope.of(Interval.prefix(root + resource + "/"))));
    if (deletion.removals().anyMatch(it -> it.object().isEmpty())) {
      places.add(Scope.of(Interval.prefix(deletion.requests.get(0).cause().application())));
    }
    return prefix -> places.stream().anyMatch(place -> place.overlaps(prefix));
  }

  private long revisionAt(long unixSeconds, long otherwise) {
    try {
      return cluster.inspector().revisionAt(unixSeconds);
    } catch (BadPointException unknown) {
      return otherwise;
    }
  }
}
