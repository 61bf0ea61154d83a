package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a revert undoes if it is given no time, revision or deletion.
 *
 * @param id empty if the whole scope returns to one revision
 * @param notes what a user needs to judge the choice, in sentences
 * @param candidates all deletions that fit, if there are several
 * @param needsPreview whether it may well be the wrong one for another reason
 */
public record LatestDeletion(
    Selection selection,
    Optional<DeletionId> id,
    List<String> notes,
    List<Deletion> candidates,
    boolean needsPreview) {
  /**
   * Finds it in the history of {@code cluster}. Blocks.
   *
   * @throws BadPointException if there is none
   */
  public static LatestDeletion of(
      ClusterTimeline cluster, Scope scope, KeyState present, boolean isExact) {
    List<Deletion> candidates = List.of();
    Selection selection;
    long time;
    Optional<Bytes> laterKey = Optional.empty();
    List<String> notes = new ArrayList<>();
    if (scope.keys().isSingle() && scope.namespace().isEmpty()) {
      DeletionStart start =
          DeletionStart.latest(cluster, scope.keys().key(), present.revision())
              .orElseThrow(() -> none(scope, cluster));
      start.assumption().ifPresent(it -> notes.add("Warning: " + it + "."));
      selection = Selection.of(scope, cluster.at(start.revision() - 1), present, isExact);
      time = start.unixSeconds();
    } else {
      Deletions history = Deletions.read(cluster, scope, present, Long.MAX_VALUE);
      candidates = history.candidates();
      Deletion latest = candidates.stream().findFirst().orElseThrow(() -> none(scope, cluster));
      Selection deleted = history.selector().select(latest, false);
      selection =
          isExact ? Selection.of(scope, cluster.at(deleted.revision()), present, true) : deleted;
      time = latest.unixSeconds();
      laterKey = leasedKeyDeletedAfter(cluster.at(latest.id().last()), deleted, scope);
    }
    notes.add(
        0,
        "The latest deletion began after revision %d%s."
            .formatted(selection.revision(), time == 0 ? "" : ", at " + TimeText.of(time)));

    // A gap or an incomplete prefix may hide a later deletion. The first page names them all.
    KeyState then = cluster.at(selection.revision());
    try (Stream<KeyValue> all = then.read(range(scope), Range.Parts.KEYS)) {
      var _ = all.findFirst();
    }
    List<String> omissions =
        selection.omissions(PastReads.narrow(then.coverage(), scope::overlaps));
    omissions.forEach(it -> notes.add("There may be a later one, since " + it + "."));
    laterKey.ifPresent(key ->
        notes.add(
            "There is a later one, of %s, which has a lease.".formatted(GoText.quote(key.utf8()))));
    // The deletions of an exact revert are the latest ones, so a second run would undo the first.
    boolean needsPreview =
        !omissions.isEmpty()
            || laterKey.isPresent()
            || candidates.stream().anyMatch(Deletion::isScattered)
            || (isExact
                && (scope.namespace().isEmpty() || uid(scope, then).equals(uid(scope, present))));
    return new LatestDeletion(
        selection,
        candidates.stream().findFirst().filter(any -> !isExact).map(Deletion::id),
        notes,
        candidates.size() > 1 ? candidates : List.of(),
        needsPreview);
  }

  /** The list of deletions omits such a key, although it may be the one that is meant. */
  private static Optional<Bytes> leasedKeyDeletedAfter(
      KeyState end, Selection deleted, Scope scope) {
    return deleted.remainder().singles().stream()
        .filter(Remainder.Single::isDeleted)
        .map(Remainder.Single::key)
        .filter(key -> scope.contains(key) && end.get(key).isPresent())
        .findFirst();
  }

  private static Interval range(Scope scope) {
    return scope.namespace().isPresent() ? Interval.prefix(scope.prefix()) : scope.keys();
  }

  private static Optional<String> uid(Scope scope, KeyState state) {
    Optional<ObjectFields> found =
        state.get(scope.keys().key()).map(kv -> ObjectFields.of(kv.value()));
    return found.filter(it -> !it.isTerminating()).map(ObjectFields::uid);
  }

  private static BadPointException none(Scope scope, ClusterTimeline cluster) {
    String what =
        scope.keys().isSingle()
            ? "this key, which is not taken as a prefix"
            : "a key with this prefix and no lease";
    what = scope.namespace().map(it -> "namespace " + it.name() + " or its objects").orElse(what);
    Coverage coverage =
        PastReads.narrow(cluster.inspector().coverage(range(scope)), scope::overlaps);
    String lacks = String.join("; ", PastReads.omissions(coverage));
    return new BadPointException(
        "the history has no deletion of %s%s; check the name, or give a time or a backup"
            .formatted(what, lacks.isEmpty() ? "" : "; " + lacks));
  }
}
