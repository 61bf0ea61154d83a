package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.revert.DeletionStart.Neighbors;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.stream.Stream;

/** Reads all that {@link Grouping} needs from the history. For one thread; blocks. */
final class RemovalLog {
  /** These take about a third of the heap of {@code ctl}. Each name of a key counts as one. */
  private static final int REMOVALS_MAX = 200_000;

  final ClusterTimeline cluster;
  final Scope scope;
  final KeyState present;
  final String root;
  final Bytes prefix;

  /** Reads it again up to the newest revision, without keeping this one in memory. */
  final Supplier<RemovalLog> latest;

  private final List<Removal> removals = new ArrayList<>();
  private final Map<ObjectKey, Removal> containers = new HashMap<>();
  private final Set<String> owners = new HashSet<>();

  /** When readable objects were deleted or marked, other than routinely. */
  private final NavigableMap<Long, Neighbors> times = new TreeMap<>();

  private final Coverage.Builder coverage = Coverage.newBuilder();

  /** The time before which nothing was read; negative if all was. */
  long truncatedSeconds = -1;

  /**
   * Reads the removals of {@code scope} up to the {@code present}.
   *
   * @param isWanted true from the newest removal on that must be read, if there are too many
   */
  RemovalLog(ClusterTimeline cluster, Scope scope, KeyState present, Predicate<Removal> isWanted) {
    this.cluster = cluster;
    this.scope = scope;
    this.present = present;
    this.latest = () -> new RemovalLog(cluster, scope, cluster.present(scope.keys()), isWanted);
    this.root = scope.root(present);
    // An object's owner and namespace are under other prefixes.
    Interval all = Interval.prefix(root);
    this.prefix = all.contains(scope.prefix()) && cluster.mayRead(all) ? all.key() : scope.prefix();
    Interval keys = Interval.prefix(prefix);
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
      // A finalizer can hold an object for good. Events are many, and have none.
      Interval events = Interval.prefix(root + "events/");
      present.forEach(Interval.between(all.key(), events.key()), Range.Parts.ALL, this::readOpen);
      present.forEach(Interval.between(events.end(), all.end()), Range.Parts.ALL, this::readOpen);
    }
    scope.namespace().ifPresent(namespace -> readLatest(namespace.key().key(), any -> true));
    removals.sort(Comparator.comparingLong(Removal::revision));
    removals.replaceAll(Routine.turnover(removals));
    for (Removal it : removals) {
      owners.addAll(it.owners());
      it.object().filter(ObjectKey::isContainer).ifPresent(key -> containers.put(key, it));
      boolean isReadable = !it.isRoutine() && !it.last().uid().isEmpty();
      if (isReadable && !it.is(key -> key.isContainer() || key.isRoutine())) {
        if (it.last().mayBeMarked()) {
          times.put(it.last().unixSeconds(), Neighbors.MARKED);
        } else {
          times.putIfAbsent(it.unixSeconds(), Neighbors.REMOVED);
        }
      }
    }
    removals.replaceAll(it -> asEarlierRelease(it).orElseGet(() -> withStart(it)));
  }

  private void readRemoved(Interval keys, Predicate<Removal> isWanted) {
    Deque<Removal> read = new ArrayDeque<>();
    var all = cluster.deletions(keys, present.revision(), root).iterator();
    long skippedFrom = 0;
    int size = 0;
    while (size < REMOVALS_MAX && all.hasNext()) {
      Removal removal = Removal.of(root, all.next(), 0);
      read.add(removal);
      size += Math.max(1, removal.names().size());
      while (size > REMOVALS_MAX / 2 && !isWanted.test(removal)) {
        size -= Math.max(1, read.element().names().size());
        skippedFrom = read.remove().revision();
      }
    }
    if (all.hasNext()) {
      truncatedSeconds = read.getLast().unixSeconds();
      coverage.addGapsBuilder().setFirst(1).setLast(all.next().getRevision());
    }
    if (skippedFrom > 0) {
      coverage.addGapsBuilder().setFirst(skippedFrom).setLast(present.revision());
    }
    removals.addAll(read);
  }

  private void readOpen(KeyValue kv) {
    ObjectKey key = ObjectKey.of(root, kv.key()).orElse(null);
    if (key == null || kv.version() == 1 || kv.modRevision() <= oldest()) {
      return;
    }
    ObjectFields object = ObjectFields.of(kv.value());
    if (DeletionStart.isMarked(object) && !(key.is("pods") && Routine.isControlled(object))) {
      removals.add(read(kv.key(), kv.modRevision(), Long.MAX_VALUE));
    } else if (key.isContainer()) {
      readLatest(kv.key(), end -> end.version() > 0);
    }
  }

  /** The key may have been deleted together with others, or a revert may have revived it. */
  private void readLatest(Bytes key, Predicate<KeyValue> isWanted) {
    long end =
        DeletionStart.lastEnding(cluster, key, present.revision())
            .map(Timeline.Change::kv)
            .filter(isWanted)
            .map(KeyValue::modRevision)
            .orElse(0L);
    if (end > 0 && removals.stream().noneMatch(it -> it.revision() == end && it.keys() == 1)) {
      removals.add(read(key, end, nextWrite(key, end)));
    }
  }

  /** The first write of {@code key} after {@code revision}, or the maximum. */
  long nextWrite(Bytes key, long revision) {
    Stream<Long> writes = cluster.changes(key, present.revision()).map(it -> it.kv().modRevision());
    return writes.takeWhile(it -> it > revision).reduce(Long.MAX_VALUE, Math::min);
  }

  private Removal read(Bytes key, long revision, long openUntil) {
    return Removal.of(root, cluster.deletionOf(key, revision), openUntil);
  }

  private Removal withStart(Removal removal) {
    if (removal.isRoutine() && !removal.is(ObjectKey::isContainer)) {
      return removal;
    }
    // The timestamps save reading the history of each of a container's objects that owns nothing.
    boolean isLeaf = !owners.contains(removal.last().uid()) && !removal.is(it -> it.is("pods"));
    for (ObjectKey key : removal.object().map(ObjectKey::containers).orElse(List.of())) {
      Removal container = containers.getOrDefault(key, removal);
      String began = container.last().deletionTimestamp();
      boolean isLater = !began.isEmpty() && began.compareTo(removal.last().deletionTimestamp()) < 0;
      if (isLeaf && isLater && removal.revision() < container.revision()) {
        return removal;
      }
    }
    Routine routine = hadFinished(removal) ? Routine.MANAGED : removal.routine();
    return removal.with(readStart(removal), routine, removal.owners());
  }

  /** Whether it is a pod that had finished when it was marked. A kubelet finishes the others. */
  boolean hadFinished(Removal removal) {
    return removal.is(it -> it.is("pods") && !removal.last().uid().isEmpty())
        && cluster
            .changes(removal.key(), readStart(removal).revision())
            .limit(2)
            .anyMatch(it -> Routine.isFinished(ObjectFields.of(it.kv().value())));
  }

  /** Each upgrade of a Helm release deletes its oldest revision. Only the latest is ever marked. */
  private Optional<Removal> asEarlierRelease(Removal removal) {
    MatchResult release =
        removal.object().flatMap(any -> ObjectKey.release(removal.key())).orElse(null);
    if (release == null) {
      return Optional.empty();
    }
    String stem = removal.key().utf8().substring(0, release.start(2));
    long time = removal.unixSeconds();
    KeyState before = cluster.at(Math.max(removal.revision() - 1, oldest()));
    try (Stream<KeyValue> all = before.read(Interval.prefix(stem), Range.Parts.KEYS)) {
      return all.map(kv -> kv.keyText().substring(stem.length()))
          .filter(number -> number.matches("[0-9]{1,9}"))
          .map(Integer::valueOf)
          .filter(number -> number > Integer.parseInt(release.group(2)))
          .max(Comparator.naturalOrder())
          .map(number -> Bytes.utf8(stem + number))
          .map(it -> removal.with(removal.start(), unlessRemoved(it, time), List.of(it.utf8())));
    }
  }

  private Routine unlessRemoved(Bytes key, long time) {
    Predicate<Removal> isNear =
        it -> Math.abs(it.unixSeconds() - time) <= Grouping.PAUSE_SECONDS_MAX;
    boolean isRemoved = removals.stream().anyMatch(isNear.and(it -> it.key().equals(key)));
    return isRemoved ? Routine.NO : Routine.PROBABLY;
  }

  /** When the deletion began, even if it is routine. */
  DeletionStart exactStart(Removal removal) {
    boolean isKnown =
        removal.start().revision() < removal.revision()
            || ObjectKey.release(removal.key()).isPresent();
    return isKnown ? removal.start() : readStart(removal);
  }

  private DeletionStart readStart(Removal it) {
    return it.last().mayBeMarked()
        ? DeletionStart.of(cluster, it.key(), it.revision(), it.unixSeconds(), times)
        : it.start();
  }

  List<Removal> removals() {
    return List.copyOf(removals);
  }

  boolean isRoutine(Bytes prefix) {
    return ObjectKey.of(root, prefix).filter(ObjectKey::isRoutine).isPresent();
  }

  /** The oldest revision that can be read. */
  long oldest() {
    return coverage.getFirstRevision();
  }

  /** What is missing or unread from {@code first} to {@code last}, around a deletion's start. */
  Coverage.Builder coverage(long first, long last, long start) {
    Coverage.Builder found = Coverage.newBuilder();
    coverage.getGapsList().stream()
        .filter(it -> first <= it.getLast() && it.getFirst() <= last)
        .forEach(found::addGaps);
    coverage.getEvictionsList().stream()
        .filter(it -> first <= it.getDeletionRevision())
        .forEach(found::addEvictions);
    boolean isCompacted = cluster.inspector().isInUndoOnly(start - 1);
    return isCompacted ? found.addAllExcluded(coverage.getExcludedList()) : found;
  }
}
