package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Gap;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns removals into the state that undoes them. For one thread; blocks.
 *
 * @param mayReadRoot whether the client may read what objects depend on
 */
record Selector(ClusterTimeline cluster, RemovalLog log, String root, boolean mayReadRoot) {
  /** For so long after a deletion has begun, a change of a dependent counts as its effect. */
  private static final long EFFECT_SECONDS_MAX = 60;

  /** The keys of a larger deletion are only streamed, and only for a revert. */
  private static final int LISTED_KEYS_MAX = 100_000;

  private static final int ASSUMPTIONS_MAX = 50;

  /**
   * @param withRoutine whether to add what else was deleted at its time and in its namespaces
   */
  Selection select(DeletionBurst burst, Scope scope, boolean withRoutine) {
    Set<Removal> own = new LinkedHashSet<>(burst.removals());
    Removal first = burst.removals().get(0);
    Set<String> homes =
        own.stream()
            .flatMap(it -> it.object.stream())
            .map(ObjectKey::home)
            .collect(Collectors.toSet());
    List<Removal> beside =
        log.removals().stream()
            .filter(
                it ->
                    !own.contains(it)
                        && it.application().equals(first.application())
                        && it.object.isPresent() == first.object.isPresent())
            .filter(it -> it.object.isEmpty() || it.is(key -> homes.contains(key.home())))
            .filter(
                it ->
                    burst.isNear(it.unixSeconds)
                        && burst.unixSeconds() - 1 <= it.unixSeconds
                        && it.unixSeconds <= burst.lastSeconds() + 1)
            .toList();
    own.addAll(withRoutine ? beside : List.of());
    // The burst may have begun earlier, or gone on, in what the history lacks.
    long endSeconds = own.stream().mapToLong(it -> it.unixSeconds).max().orElseThrow();
    long from = revisionAt(burst.unixSeconds() - DeletionBurst.PAUSE_SECONDS_MAX - 1, 0);
    long to = revisionAt(endSeconds + DeletionBurst.PAUSE_SECONDS_MAX, Long.MAX_VALUE);
    Coverage coverage =
        coverage(from + 1, burst.unixSeconds() == 0 ? Long.MAX_VALUE : to, burst.first());
    long oldest = log.coverage().getFirstRevision();
    boolean isAtomic = first.is(ObjectKey::isContainer) || (first.keys > 1 && own.size() == 1);
    if (from == 0
        && oldest > 1
        && !isAtomic
        && burst.unixSeconds()
            <= cluster.inspector().reach().getFirstUnixSeconds()
                + DeletionBurst.PAUSE_SECONDS_MAX) {
      coverage = coverage.toBuilder().addGaps(Gap.newBuilder().setFirst(1).setLast(oldest)).build();
    }
    return select(
        List.copyOf(own),
        withRoutine ? List.of() : beside,
        scope,
        PastReads.narrow(coverage, relevantTo(burst)));
  }

  /** The deletions that began, or removed a key, from revision {@code first} to {@code last}. */
  Selection select(long first, long last, Scope scope, boolean withRoutine) {
    LongPredicate isWithin = revision -> first <= revision && revision <= last;
    Set<Removal> causes =
        log.removals().stream()
            .filter(
                it ->
                    it.isSignificant()
                        && ((!it.isOpen && isWithin.test(it.revision))
                            || isWithin.test(log.start(it.cause).revision())))
            .map(it -> it.cause)
            .collect(Collectors.toSet());
    Map<Boolean, List<Removal>> byChosen =
        log.removals().stream()
            .filter(it -> causes.contains(it.cause))
            .collect(Collectors.partitioningBy(it -> withRoutine || !it.cause.isRoutine));

    return select(
        byChosen.getOrDefault(true, List.of()),
        byChosen.getOrDefault(false, List.of()),
        scope,
        coverage(first, last, first));
  }

  private Selection select(
      List<Removal> chosen, List<Removal> leftOut, Scope scope, Coverage coverage) {
    List<Removal> inScope = chosen.stream().filter(scope::overlaps).toList();
    List<String> warnings = new ArrayList<>();
    for (Removal cause : inScope.stream().map(it -> it.cause).distinct().toList()) {
      if (cause.isEncrypted && cause.is(ObjectKey::isContainer)) {
        throw DeletionStart.unknownFor(cause.object.orElseThrow());
      }
    }
    inScope.stream()
        .flatMap(it -> startOf(it).assumption().stream())
        .distinct()
        .forEach(warnings::add);
    int unnamed = warnings.size() - ASSUMPTIONS_MAX;
    if (unnamed > 0) {
      warnings.subList(ASSUMPTIONS_MAX, warnings.size()).clear();
      warnings.add(
          "the versions of %d more encrypted objects were chosen likewise".formatted(unnamed));
    }
    sample(chosen.stream().filter(it -> it.isSignificant() && !scope.overlaps(it)))
        .ifPresent(
            keys -> warnings.add("also deleted, but outside the given key or namespace: " + keys));
    sample(leftOut.stream().filter(it -> scope.overlaps(it) && !it.isReplaceable()))
        .ifPresent(
            keys ->
                warnings.add("deleted at the same time, but restored only with --all: " + keys));
    List<Selection.Part> parts;
    if (inScope.size() == 1 && inScope.get(0).object.isEmpty() && !scope.keys().isSingle()) {
      // The log omits the keys with a lease that a revision has deleted with the others.
      parts = List.of(atOnce(inScope.get(0), inScope.get(0).application(), scope));
    } else {
      parts = parts(inScope, scope);
    }
    if (parts.isEmpty()) {
      throw new BadPointException(
          "no deletion of these keys began then, except routine ones; see \"undo list --all\"");
    }
    long before = parts.stream().mapToLong(part -> part.past().revision()).min().orElseThrow();
    return new Selection(
        scope, before, parts, () -> PastReads.narrow(coverage, scope::overlaps), warnings);
  }

  /** Names one key of each kind. */
  private static Optional<String> sample(Stream<Removal> removals) {
    List<Removal> all = removals.toList();

    List<String> named =
        all.stream()
            .collect(
                Collectors.toMap(
                    it -> it.kind,
                    it -> Values.line(it.key),
                    (first, later) -> first,
                    TreeMap::new))
            .values()
            .stream()
            .limit(Revert.NAMED_MAX)
            .toList();
    long others = all.stream().mapToLong(it -> it.keys).sum() - named.size();
    return Optional.of(String.join(", ", named) + (others > 0 ? " and " + others + " more" : ""))
        .filter(any -> !all.isEmpty());
  }

  /** A deletion damages its dependents before it reaches them, as by failing a Job. */
  private DeletionStart startOf(Removal removal) {
    DeletionStart cause = log.exactStart(removal.cause);
    boolean hasOwnChange =
        removal.isSignificant()
            && removal.modified > cause.revision()
            && (removal.created > cause.revision()
                || removal.is(it -> it.is("secrets", "configmaps"))
                || removal.modifiedSeconds - cause.unixSeconds() > EFFECT_SECONDS_MAX);
    return hasOwnChange ? log.exactStart(removal) : cause;
  }

  private long before(Removal removal) {
    return Math.max(startOf(removal).revision() - 1, log.coverage().getFirstRevision());
  }

  private Selection.Part atOnce(Removal removal, Bytes prefix, Scope scope) {
    KeyState past =
        new DeletedKeys.AtOnce(cluster.at(before(removal)), cluster.at(removal.revision), scope);
    Interval keys = Interval.prefix(scope.prefix().startsWith(prefix) ? scope.prefix() : prefix);
    return new Selection.Part(past, List.of(keys), Optional.empty());
  }

  private List<Selection.Part> parts(List<Removal> removals, Scope scope) {
    List<Selection.Part> parts = new ArrayList<>();
    DeletedKeys plain = new DeletedKeys(cluster);
    DeletedKeys objects = new DeletedKeys(cluster);
    boolean isNamespace = scope.namespace().isPresent();
    boolean isListed =
        isNamespace || removals.stream().mapToLong(it -> it.keys).sum() <= LISTED_KEYS_MAX;
    for (Removal removal : removals) {
      long before = before(removal);
      DeletedKeys into =
          isNamespace || (mayReadRoot && removal.object.isPresent()) ? objects : plain;
      if (removal.names.isEmpty() && !isListed) {
        parts.add(atOnce(removal, removal.key, scope));
      } else if (removal.names.isEmpty()) {
        Selection.Part part = atOnce(removal, removal.key, scope);
        try (Stream<KeyValue> all = part.past().read(part.intervals().get(0), Range.Parts.KEYS)) {
          all.forEach(
              kv ->
                  into.add(kv.key(), before, kv.version() == KeyState.LOST ? 0 : kv.modRevision()));
        }
      } else if (removal.created <= before && before < removal.revision) {
        removal.names.stream()
            .filter(scope::contains)
            .forEach(key -> into.add(key, before, removal.modified));
      }
    }
    removals.stream()
        .filter(it -> it.is(ObjectKey::isContainer) && (it.isOpen || isNamespace))
        .forEach(
            it -> addContents(it.object.orElseThrow(), cluster.at(before(it)), scope, objects));
    Comparator<Interval> ownersFirst =
        Comparator.comparing(
            it -> ObjectKey.rank(ObjectKey.of(root, it.key()).orElseThrow().resource()));
    parts.add(new Selection.Part(plain, plain.intervals(Removal::applicationOf), Optional.empty()));
    parts.add(
        new Selection.Part(
            objects,
            objects.intervals(Removal::directoryOf).stream().sorted(ownersFirst).toList(),
            Optional.of(root)));
    parts.removeIf(part -> part.intervals().isEmpty());
    return parts;
  }

  private void addContents(ObjectKey container, KeyState past, Scope scope, DeletedKeys objects) {
    List<Interval> contents =
        container.is(ObjectKey.NAMESPACES)
            ? new KubernetesNamespace(root, container.name()).intervals(List.of(past))
            : List.of(Interval.prefix(root + container.definedResource() + "/"));
    for (Interval interval : contents) {
      try (Stream<KeyValue> all = past.read(interval, Range.Parts.KEYS)) {
        all.map(KeyValue::key)
            .filter(
                key ->
                    scope.contains(key)
                        && !objects.contains(key)
                        && ObjectKey.of(root, key).isPresent())
            .forEach(key -> objects.add(key, past.revision(), 0));
      }
    }
  }

  /** Whether {@code state} has all keys in {@code scope} of {@code burst}, with the same UIDs. */
  boolean isUndone(DeletionBurst burst, Scope scope, KeyState state) {
    if (burst.keys() > LISTED_KEYS_MAX || (burst.isRoutine() && !burst.kinds().isEmpty())) {
      return false;
    }
    List<Removal> removals =
        burst.removals().stream().filter(it -> it.isSignificant() && scope.overlaps(it)).toList();
    for (Selection.Part part : parts(removals, scope)) {
      Range.Parts read = part.root().isPresent() ? Range.Parts.ALL : Range.Parts.KEYS;
      for (Interval interval : part.intervals()) {
        try (Stream<KeyValue> then = part.past().read(interval, read);
            Stream<KeyValue> now = state.read(interval, read)) {
          DeletedKeys.Cursor cursor = new DeletedKeys.Cursor(now);
          if (!then.allMatch(kv -> isBack(kv, cursor.seek(kv.key())))) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean isBack(KeyValue then, Optional<KeyValue> now) {
    ObjectFields past = ObjectFields.of(then.value());
    return (past.has()
            && ObjectKey.of(root, then.key()).filter(ObjectKey::isRoutine).isPresent()
            && !past.text("kind").equals("Job"))
        || now.map(kv -> ObjectFields.of(kv.value()))
            .filter(it -> it.uid().equals(past.uid()) && !DeletionStart.isMarked(it))
            .isPresent();
  }

  /** Whether {@code removal} may have keys of {@code namespace}; true if that is empty. */
  boolean mayBeIn(Removal removal, String namespace) {
    return namespace.isEmpty()
        || Scope.of(new KubernetesNamespace(root, namespace)).overlaps(removal);
  }

  /** The prefixes under which {@code burst} may have had more keys. */
  private Predicate<Bytes> relevantTo(DeletionBurst burst) {
    Removal first = burst.removals().get(0);
    List<Scope> places = new ArrayList<>();
    burst.namespaces().stream()
        .filter(KubernetesNamespace::isName)
        .forEach(name -> places.add(Scope.of(new KubernetesNamespace(root, name))));
    burst.removals().stream()
        .flatMap(it -> it.object.stream())
        .filter(it -> it.namespace().isEmpty() && !it.is(ObjectKey.NAMESPACES))
        .map(it -> it.is(ObjectKey.DEFINITIONS) ? it.definedResource() : it.resource())
        .distinct()
        .forEach(resource -> places.add(Scope.of(Interval.prefix(root + resource + "/"))));
    if (first.object.isEmpty()) {
      places.add(Scope.of(Interval.prefix(first.application())));
    }
    return prefix -> places.stream().anyMatch(place -> place.overlaps(prefix));
  }

  /**
   * What the history lacks from revision {@code first} to {@code last}, around a deletion's {@code
   * start}.
   */
  private Coverage coverage(long first, long last, long start) {
    Coverage all = log.coverage();
    Coverage.Builder found = Coverage.newBuilder();
    all.getGapsList().stream()
        .filter(it -> first <= it.getLast() && it.getFirst() <= last)
        .forEach(found::addGaps);
    all.getEvictionsList().stream()
        .filter(it -> first <= it.getDeletionRevision())
        .forEach(found::addEvictions);
    return (cluster.inspector().isInUndoOnly(start - 1)
            ? found.addAllExcluded(all.getExcludedList())
            : found)
        .build();
  }

  private long revisionAt(long unixSeconds, long otherwise) {
    try {
      return cluster.inspector().revisionAt(unixSeconds);
    } catch (BadPointException unknown) {
      return otherwise;
    }
  }
}
