package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.Values;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The first write of the deletion of a key. Kubernetes marks an object as terminating before it
 * removes it, and Helm marks a release as uninstalling. The methods block.
 *
 * @param unixSeconds 0 if it is unknown
 * @param assumption the version that was chosen, if the marks cannot be read
 */
public record DeletionStart(long revision, long unixSeconds, Optional<String> assumption) {
  /** How readable objects were being deleted at some time. */
  enum Neighbors {
    NONE,
    REMOVED,
    MARKED
  }

  /** How far apart the writes of one tool usually are. */
  private static final long CLOSE_SECONDS_MAX = 2;

  /** How long before its removal an opaque object may have been marked. */
  static final long MARK_SECONDS_MAX = 15 * 60;

  // What a deletion timestamp and a finalizer add to a value, with padding.
  private static final int MARK_BYTES_MIN = 10;
  private static final int MARK_BYTES_MAX = 48;

  private static final int VERSIONS_MAX = 10_000;
  private static final int RELEASE_VERSIONS_MAX = 20;

  DeletionStart(long revision, long unixSeconds) {
    this(revision, unixSeconds, Optional.empty());
  }

  static boolean isMarked(ObjectFields object) {
    return object.isTerminating()
        || isScaledDown(object)
        || (object.text("metadata", "labels", "owner").equals("helm")
            && object.text("metadata", "labels", "status").equals("uninstalling"));
  }

  /** A StatefulSet that scales down deletes a claim by making its departing pod the owner. */
  static boolean isScaledDown(ObjectFields object) {
    String name = object.text("metadata", "name");
    Stream<ObjectFields> owners = object.list("metadata", "ownerReferences");
    return object.text("kind").equals("PersistentVolumeClaim")
        && owners.anyMatch(
            it -> it.text("kind").equals("Pod") && name.endsWith("-" + it.text("name")));
  }

  private static boolean isMarked(Timeline.Change change) {
    return isMarked(ObjectFields.of(change.kv().value()));
  }

  /** The last change of {@code key} up to {@code revision} that has removed or marked it. */
  static Optional<Timeline.Change> lastEnding(Timeline timeline, Bytes key, long revision) {
    return timeline
        .changes(key, revision)
        .filter(it -> it.kv().version() == 0 || isMarked(it))
        .findFirst();
  }

  /** The start of the latest deletion of {@code key}. */
  static Optional<DeletionStart> latest(Timeline timeline, Bytes key, long revision) {
    return lastEnding(timeline, key, revision)
        .map(end -> of(timeline, key, end.kv().modRevision(), end.unixSeconds(), new TreeMap<>()));
  }

  /**
   * The start of the deletion that has removed or marked {@code key} at revision {@code end}.
   *
   * @param others by second
   */
  static DeletionStart of(
      Timeline timeline,
      Bytes key,
      long end,
      long endSeconds,
      NavigableMap<Long, Neighbors> others) {
    DeletionStart start = new DeletionStart(end, endSeconds);
    List<Timeline.Change> opaque = new ArrayList<>();
    Iterator<Timeline.Change> changes =
        timeline
            .changes(key, end)
            .limit(VERSIONS_MAX)
            .filter(it -> it.kv().modRevision() < end)
            .iterator();
    while (opaque.size() < RELEASE_VERSIONS_MAX && changes.hasNext()) {
      Timeline.Change change = changes.next();
      if (ObjectFields.of(change.kv().value()).isOpaque()) {
        opaque.add(change);
      } else if (opaque.isEmpty() && isMarked(change)) {
        start = new DeletionStart(change.kv().modRevision(), change.unixSeconds());
      } else {
        break;
      }
    }
    return opaque.isEmpty() ? start : start.orInferredMark(opaque, others);
  }

  /** Infers the marks from the times and sizes of {@code versions}, which are newest first. */
  private DeletionStart orInferredMark(
      List<Timeline.Change> versions, NavigableMap<Long, Neighbors> others) {
    KeyValue last = versions.get(0).kv();
    long written = versions.get(0).unixSeconds();
    if (last.version() == 1 || unixSeconds - written > MARK_SECONDS_MAX) {
      return this;
    }
    var close = others.subMap(written - CLOSE_SECONDS_MAX, written + CLOSE_SECONDS_MAX + 1);
    Neighbors neighbors = close.values().stream().max(Neighbors::compareTo).orElse(Neighbors.NONE);
    boolean isClose =
        written > 0 && (unixSeconds - written <= CLOSE_SECONDS_MAX || neighbors != Neighbors.NONE);
    int chosen = 0;
    if (versions.size() > 1 && ObjectKey.release(last.key()).isPresent()) {
      chosen = deployedVersion(versions, isClose);
    } else if (versions.size() > 1 && isClose && neighbors != Neighbors.REMOVED) {
      int growth = last.value().size() - versions.get(1).kv().value().size();
      chosen = MARK_BYTES_MIN <= growth && growth <= MARK_BYTES_MAX ? 1 : 0;
    }
    String subject =
        "%s %s, and returns as it was written at revision %d"
            .formatted(
                Values.line(last.key()),
                ObjectFields.isEncrypted(last.value()) ? "is encrypted" : "cannot be decoded",
                versions.get(chosen).kv().modRevision());
    if (chosen == 0) {
      subject += ", which is assumed to precede its deletion";
      return new DeletionStart(revision, unixSeconds, Optional.of(subject));
    }
    long mark = versions.get(chosen - 1).kv().modRevision();
    subject += "; revision %d is assumed to have begun its deletion".formatted(mark);
    return new DeletionStart(mark, versions.get(chosen - 1).unixSeconds(), Optional.of(subject));
  }

  /** Helm writes a release repeatedly while it is pending or uninstalling, and not in between. */
  private int deployedVersion(List<Timeline.Change> versions, boolean isLastMarked) {
    int chosen = isLastMarked ? 1 : 0;
    long longest = 0;
    for (int i = chosen; i < versions.size(); i++) {
      long lasted =
          (i == 0 ? unixSeconds : versions.get(i - 1).unixSeconds())
              - versions.get(i).unixSeconds();
      boolean isPending = versions.get(i).kv().version() == 1 && lasted < MARK_SECONDS_MAX;
      if (lasted > longest && !isPending) {
        chosen = i;
        longest = lasted;
      }
    }
    return chosen;
  }

  /** A container is marked by several writes, and a wrong choice would affect all its objects. */
  static BadPointException unknownFor(ObjectKey container) {
    return new BadPointException(
        container.title()
            + " is encrypted or cannot be decoded; give a time before its deletion began");
  }

  /**
   * The {@code last} revision of {@code copy}, or the one before the deletion of the whole scope.
   *
   * @throws BadPointException if other deletions leave a choice
   */
  public static long revisionInCopy(Scope scope, Timeline copy, long last, Consumer<String> notes) {
    Bytes key = scope.keys().key();
    try (Stream<KeyValue> atEnd = copy.at(last).read(scope.keys(), Range.Parts.ALL)) {
      boolean hasKeys = atEnd.anyMatch(kv -> !isMarked(ObjectFields.of(kv.value())));
      if (hasKeys && scope.keys().isSingle()) {
        return last;
      }
      if (scope.namespace().isPresent()
          && copy.changes(key, last)
              .limit(2)
              .anyMatch(it -> ObjectFields.of(it.kv().value()).isOpaque())) {
        throw unknownFor(scope.namespace().get().self());
      }
      List<Long> starts =
          scope.keys().isSingle()
              ? latest(copy, key, last).map(DeletionStart::revision).stream().toList()
              : copy.deletionRevisions(scope.keys()).limit(2).toList();
      if (starts.isEmpty()) {
        return last;
      }
      if (hasKeys || starts.size() > 1) {
        throw new BadPointException(
            ("some of these keys were deleted before the backup ended; give --time, or --rev %d for"
                    + " the state before the last such deletion, or --rev %d for the end")
                .formatted(starts.get(0) - 1, last));
      }
      notes.accept(
          "The backup ends at revision %d; its latest deletion began after revision %d."
              .formatted(last, starts.get(0) - 1));
      return starts.get(0) - 1;
    }
  }
}
