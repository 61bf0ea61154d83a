package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.tools.revert.DeletionStart.Neighbors;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The removals in the history, with what has caused each and when it began. For one thread; blocks.
 */
final class RemovalLog {
  /** These take about a third of the heap of {@code ctl}. Each name of a key counts as one. */
  private static final int REMOVALS_MAX = 200_000;

  private static final int CAUSES_MAX = 16;

  /** How long the routine deletion of a namespace is assumed to take. */
  private static final long ROUTINE_SECONDS_MAX = 60;

  private final ClusterTimeline cluster;
  private final String root;
  private final KeyState present;
  private final List<Removal> removals = new ArrayList<>();
  private final Map<Removal, DeletionStart> starts = new HashMap<>();

  /** When readable objects were deleted or marked, other than routinely. */
  private final NavigableMap<Long, Neighbors> times = new TreeMap<>();

  private final Coverage.Builder coverage = Coverage.newBuilder();
  private boolean isTruncated;

  /**
   * Reads the removals of {@code keys} up to the {@code present}.
   *
   * @param isWanted true from the newest removal on that must be read, if there are too many
   */
  RemovalLog(
      ClusterTimeline cluster,
      String root,
      Interval keys,
      Scope scope,
      KeyState present,
      Predicate<Removal> isWanted) {
    this.cluster = cluster;
    this.root = root;
    this.present = present;

    try {
      readRemoved(keys, isWanted);
    } catch (ClientException.Refused e) {
      // etcd has no list of deletions, but it has the history of a namespace's key.
      if (e.code() != EtcdError.Code.UNIMPLEMENTED || scope.namespace().isEmpty()) {
        throw e;
      }
    }
    // Afterwards, since a member may have failed or evicted keys meanwhile.
    coverage.mergeFrom(cluster.inspector().coverage(keys));
    if (keys.contains(Bytes.utf8(root))) {
      readTerminating();
    }
    scope.namespace().ifPresent(namespace -> readLatest(namespace.key().key(), any -> true));
    removals.sort(Comparator.comparingLong(it -> it.revision));
    removals.stream()
        .collect(Collectors.groupingBy(Removal::directory))
        .values()
        .forEach(directory -> Routine.turnover(directory).forEach(it -> it.isRoutine = true));
    removals.stream()
        .filter(it -> !it.isRoutine && !it.uid.isEmpty() && !it.is(ObjectKey::isContainer))
        .forEach(
            it ->
                times.merge(
                    it.mayBeMarked ? it.modifiedSeconds : it.unixSeconds,
                    it.mayBeMarked ? Neighbors.MARKED : Neighbors.REMOVED,
                    BinaryOperator.maxBy(Comparator.naturalOrder())));
    findCauses();
  }

  private void readRemoved(Interval keys, Predicate<Removal> isWanted) {
    Deque<Removal> read = new ArrayDeque<>();
    Iterator<Deletion> all =
        cluster.deletions(keys, present.revision(), root, root + "pods/").iterator();
    long skippedFrom = 0;
    int size = 0;
    while (size < REMOVALS_MAX && all.hasNext()) {
      Deletion next = all.next();
      Removal removal = new Removal(root, next);
      // A member of 0.3.0 sends no values.
      boolean lacksValue = !next.hasLast() && removal.is(it -> !it.is("pods"));
      read.add(
          lacksValue
              ? new Removal(root, cluster.deletionOf(removal.key, removal.revision))
              : removal);
      size += Math.max(1, removal.names.size());
      while (size > REMOVALS_MAX / 2 && !isWanted.test(removal)) {
        size -= Math.max(1, read.element().names.size());
        skippedFrom = read.remove().revision;
      }
    }
    isTruncated = all.hasNext();
    if (isTruncated) {
      coverage.addGapsBuilder().setFirst(1).setLast(all.next().getRevision());
    }
    if (skippedFrom > 0) {
      coverage.addGapsBuilder().setFirst(skippedFrom).setLast(present.revision());
    }
    removals.addAll(read);
  }

  /** A finalizer can hold an object for good, as when its operator was deleted with it. */
  private void readTerminating() {
    Predicate<KeyValue> isChanged =
        kv -> kv.version() != 1 && kv.modRevision() > coverage.getFirstRevision();
    List<String> resources;
    try (Stream<KeyValue> all = present.read(Interval.prefix(root), Range.Parts.KEYS)) {
      resources =
          all.filter(isChanged)
              .flatMap(kv -> ObjectKey.of(root, kv.key()).stream())
              .filter(it -> !it.isRoutine())
              .map(ObjectKey::resource)
              .distinct()
              .limit(REMOVALS_MAX)
              .toList();
    }
    for (String resource : resources) {
      try (Stream<KeyValue> all =
          present.read(Interval.prefix(root + resource + "/"), Range.Parts.ALL)) {
        all.filter(isChanged)
            .forEach(
                kv -> {
                  if (DeletionStart.isMarked(ObjectFields.of(kv.value()))) {
                    addOpen(kv.key(), kv.modRevision());
                  } else if (ObjectKey.of(root, kv.key())
                      .filter(ObjectKey::isContainer)
                      .isPresent()) {
                    readLatest(kv.key(), end -> end.version() > 0);
                  }
                });
      }
    }
  }

  /**
   * The key may have been deleted together with others, or an earlier revert may have revived it.
   */
  private void readLatest(Bytes key, Predicate<KeyValue> isWanted) {
    DeletionStart.lastEnding(cluster, key, present.revision())
        .map(Timeline.Change::kv)
        .filter(isWanted)
        .map(KeyValue::modRevision)
        .filter(end -> removals.stream().noneMatch(it -> it.revision == end && it.keys == 1))
        .ifPresent(
            end ->
                addOpen(key, end).revived =
                    cluster
                        .changes(key, present.revision())
                        .map(it -> it.kv().modRevision())
                        .takeWhile(it -> it > end)
                        .reduce(Long.MAX_VALUE, Math::min));
  }

  private Removal addOpen(Bytes key, long revision) {
    Removal removal = new Removal(root, cluster.deletionOf(key, revision));
    removal.isOpen = true;
    removals.add(removal);
    return removal;
  }

  private void findCauses() {
    Map<Bytes, List<Removal>> byName = new HashMap<>();
    for (Removal removal : removals) {
      if (removal.is(it -> !it.is("pods"))) {
        Stream.of(removal.key, Bytes.utf8(removal.uid))
            .filter(name -> !name.isEmpty())
            .forEach(name -> byName.computeIfAbsent(name, any -> new ArrayList<>()).add(removal));
      }
    }
    Set<Removal> seen = new HashSet<>();
    removals.forEach(removal -> findCause(removal, byName, seen, 0));
  }

  /**
   * @param byName the removals of objects by key and by UID
   */
  private void findCause(
      Removal removal, Map<Bytes, List<Removal>> byName, Set<Removal> seen, int depth) {
    if (removal.object.isEmpty() || depth == CAUSES_MAX || !seen.add(removal)) {
      return;
    }
    ObjectKey object = removal.object.get();
    List<Bytes> parents = new ArrayList<>(removal.owners.stream().map(Bytes::utf8).toList());
    object.containers().forEach(it -> parents.add(it.key()));
    if (object.is("services/endpoints")) {
      parents.add(object.service().key());
    }
    laterRelease(removal)
        .ifPresent(
            latest -> {
              // Each upgrade deletes the oldest revision of a release, and only the latest is ever
              // marked.
              removal.mayBeMarked = false;
              removal.isRoutine =
                  byName.getOrDefault(latest, List.of()).stream()
                      .noneMatch(
                          it ->
                              Math.abs(it.unixSeconds - removal.unixSeconds)
                                  <= DeletionBurst.PAUSE_SECONDS_MAX);
              parents.add(latest);
            });
    for (Bytes name : parents) {
      for (Removal parent : byName.getOrDefault(name, List.of())) {
        if (removal.created < parent.revision
            && parent.created < removal.revision
            && removal.revision < parent.revived) {
          findCause(parent, byName, seen, depth + 1);
          if (follows(removal.cause, parent.cause)) {
            removal.cause = parent.cause;
          }
        }
      }
    }
  }

  /** For a revision of a Helm release, the key of the release's latest one, unless it is that. */
  private Optional<Bytes> laterRelease(Removal removal) {
    MatchResult release = ObjectKey.release(removal.key).orElse(null);
    if (release == null) {
      return Optional.empty();
    }
    String prefix = removal.key.utf8().substring(0, release.start(2));
    long revision = Math.max(removal.revision - 1, coverage.getFirstRevision());
    try (Stream<KeyValue> all =
        cluster.at(revision).read(Interval.prefix(prefix), Range.Parts.KEYS)) {
      return all.map(kv -> kv.keyText().substring(prefix.length()))
          .filter(number -> number.matches("[0-9]{1,9}"))
          .map(Integer::valueOf)
          .filter(number -> number > Integer.parseInt(release.group(2)))
          .max(Comparator.naturalOrder())
          .map(number -> Bytes.utf8(prefix + number));
    }
  }

  /** Whether the deletion of {@code later} began after that of {@code cause}. */
  private boolean follows(Removal later, Removal cause) {
    // Routine deletions are too many to look up when each began.
    if (cause.isRoutine && cause.mayBeMarked) {
      return later.isRoutine
          || later.unixSeconds >= cause.unixSeconds - ROUTINE_SECONDS_MAX
          || later.revision > exactStart(cause).revision();
    }
    // The timestamps save reading the history of each object.
    int order = later.deletionTimestamp.compareTo(cause.deletionTimestamp);
    return later.revision > start(cause).revision()
        && ((order > 0 && !cause.deletionTimestamp.isEmpty())
            || start(later).revision() > start(cause).revision());
  }

  /** When the deletion began. A routine one counts from its end, since there are so many. */
  DeletionStart start(Removal removal) {
    return removal.isRoutine ? end(removal) : exactStart(removal);
  }

  DeletionStart exactStart(Removal removal) {
    return removal.mayBeMarked
        ? starts.computeIfAbsent(
            removal, it -> DeletionStart.of(cluster, it.key, it.revision, it.unixSeconds, times))
        : end(removal);
  }

  private static DeletionStart end(Removal removal) {
    return new DeletionStart(removal.revision, removal.unixSeconds, Optional.empty());
  }

  boolean isTruncated() {
    return isTruncated;
  }

  /** Oldest first. */
  List<Removal> removals() {
    return removals;
  }

  /** What the history lacks. What was not read counts as a gap. */
  Coverage coverage() {
    return coverage.build();
  }
}
