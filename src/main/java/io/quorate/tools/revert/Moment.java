package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Deletion;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The revision before the latest deletion. For one Kubernetes object, such as a namespace, it is
 * that before its deletion began. The methods block.
 *
 * @param notes what a user needs to judge the choice, in sentences
 * @param isDoubtful whether it may well be the wrong one, so that a user must see the preview first
 */
public record Moment(long revision, List<String> notes, boolean isDoubtful) {
  private static final Bytes ENCRYPTED = Bytes.utf8("k8s:enc:");

  /** How long before a namespace the deletions of its objects are mentioned. */
  private static final long LEAD_SECONDS_MAX = 120;

  /**
   * The moment in the history of {@code cluster}.
   *
   * @throws BadPointException if there is none
   */
  public static Moment of(Scope scope, ClusterTimeline cluster) {
    long revision = find(scope, cluster).orElseThrow(() -> none(scope, cluster));
    long time = cluster.timeOf(scope.keys(), revision + 1);
    List<String> notes = new ArrayList<>();
    notes.add(
        "The latest deletion began after revision "
            + revision
            + (time == 0 ? "" : ", at " + TimeText.of(time))
            + ".");
    earlierBurst(scope, cluster, revision, time)
        .ifPresent(
            burst ->
                notes.add(
                    "More keys were deleted just before it; revision %d has those, too."
                        .formatted(burst.first() - 1)));
    KeyState then = cluster.at(revision);
    Optional<String> uid = liveUid(then, scope);
    boolean isUndone =
        uid.filter(it -> !it.isEmpty()).isPresent()
            && uid.equals(liveUid(cluster.present(scope.keys()), scope));
    if (isUndone) {
      notes.add("It has been reverted since. For a later loss, give a time or a revision.");
    }
    // A gap or an excluded prefix may hide a later deletion. The first page names them all.
    try (Stream<KeyValue> all = then.read(scope.keys(), Range.Parts.KEYS)) {
      var unused = all.findFirst();
    }
    return new Moment(revision, notes, isUndone || !then.omissions().isEmpty());
  }

  /**
   * The end of {@code copy}, revision {@code last}, unless all of the scope was deleted by then.
   */
  public static long inCopy(Scope scope, Timeline copy, long last, Consumer<String> notes) {
    try (Stream<KeyValue> atEnd = copy.at(last).read(scope.keys(), Range.Parts.ALL)) {
      boolean hasKeys = atEnd.anyMatch(kv -> !ObjectFields.of(kv.value()).isTerminating());
      Optional<Long> before =
          hasKeys && scope.keys().isSingle() ? Optional.empty() : find(scope, copy);
      String note = "The backup ends at revision %d; its latest deletion began after revision %d.";
      before.ifPresent(revision -> notes.accept(note.formatted(last, revision)));
      return hasKeys ? last : before.orElse(last);
    }
  }

  /** {@code revision}, or the last one before it at which {@code key} was not being deleted. */
  static long notTerminating(Timeline timeline, Bytes key, long revision) {
    return timeline
        .changes(key)
        .dropWhile(change -> change.modRevision() > revision)
        .takeWhile(change -> ObjectFields.of(change.value()).isTerminating())
        .map(change -> change.modRevision() - 1)
        .reduce(revision, Math::min);
  }

  private static Optional<Long> find(Scope scope, Timeline timeline) {
    if (!scope.keys().isSingle()) {
      return timeline.lastDeletion(scope.keys()).map(deletion -> deletion - 1);
    }
    Bytes key = scope.keys().key();
    if (scope.namespace().isPresent()
        && timeline
            .changes(key)
            .limit(2)
            .anyMatch(change -> change.value().startsWith(ENCRYPTED))) {
      throw new BadPointException(
          "the namespace is encrypted; give a time before its deletion began");
    }
    return timeline
        .changes(key)
        .filter(change -> change.version() == 0 || ObjectFields.of(change.value()).isTerminating())
        .findFirst()
        .map(ending -> notTerminating(timeline, key, ending.modRevision() - 1));
  }

  private static Optional<String> liveUid(KeyState state, Scope scope) {
    return state
        .get(scope.keys().key())
        .map(kv -> ObjectFields.of(kv.value()))
        .filter(it -> !it.isTerminating())
        .map(ObjectFields::uid);
  }

  private static Optional<DeletionBurst> earlierBurst(
      Scope scope, ClusterTimeline cluster, long revision, long time) {
    if (time == 0 || (scope.keys().isSingle() && scope.namespace().isEmpty())) {
      return Optional.empty();
    }
    Stream<Deletion> deletions =
        scope
            .namespace()
            .map(
                namespace ->
                    cluster
                        .deletions(Interval.prefix(namespace.root()), revision)
                        .takeWhile(it -> it.getUnixSeconds() >= time - LEAD_SECONDS_MAX)
                        .filter(
                            it ->
                                namespace
                                    .resourceOf(Bytes.wrap(it.getPrefix().toByteArray()))
                                    .filter(resource -> !resource.equals("pods"))
                                    .isPresent()))
            .orElseGet(() -> cluster.deletions(scope.keys(), revision + 1));
    return DeletionBurst.of(deletions, 1).stream()
        .filter(burst -> burst.first() <= revision)
        .findFirst();
  }

  private static BadPointException none(Scope scope, ClusterTimeline cluster) {
    String what =
        scope
            .namespace()
            .map(it -> "namespace " + it.name())
            .orElse(
                scope.keys().isSingle()
                    ? "this key, which is not taken as a prefix"
                    : "a key with this prefix and no lease");
    return new BadPointException(
        "the history has no deletion of %s%s; check the name, or give a time or a backup"
            .formatted(
                what,
                cluster.omissions(scope.keys()).stream()
                    .map(omission -> "; " + omission)
                    .collect(Collectors.joining())));
  }
}
