package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.proto.own.Deletion;
import io.quorate.tools.values.ObjectFields;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The keys that one revision has deleted, or an object that is still being deleted. {@link
 * RemovalLog} completes the fields that are not final.
 */
final class Removal {
  /** The key, or the common prefix of the keys. */
  final Bytes key;

  final long keys;

  /** All the keys, or none if they are many. */
  final List<Bytes> names;

  /** For an object that is still being deleted, that of its last write. */
  final long revision;

  final long unixSeconds;

  /** The highest create revision of the keys. */
  final long created;

  /** Their highest mod revision; 0 if it is unknown. */
  final long modified;

  /** Present for a single Kubernetes object, which the next fields describe. */
  final Optional<ObjectKey> object;

  final String kind;
  final String uid;
  final List<String> owners;
  final String deletionTimestamp;
  final boolean isEncrypted;
  private final boolean isByController;
  final long modifiedSeconds;

  /** Whether its deletion may have begun before {@link #revision}. */
  boolean mayBeMarked;

  boolean isRoutine;

  /** Whether its dependents may be missing from the log, as while it is still being deleted. */
  boolean isOpen;

  /** The revision that has stopped its deletion. */
  long revived = Long.MAX_VALUE;

  /** The removal that has caused this one, or itself. */
  Removal cause = this;

  Removal(String root, Deletion deletion) {
    key = ClusterTimeline.bytes(deletion.getPrefix());
    keys = deletion.getKeys();
    names =
        keys == 1
            ? List.of(key)
            : deletion.getNamesList().stream().map(ClusterTimeline::bytes).toList();
    revision = deletion.getRevision();
    unixSeconds = deletion.getUnixSeconds();
    created = deletion.getCreateRevision();
    modified = deletion.getModRevision();
    modifiedSeconds = deletion.getLast().getUnixSeconds();

    KeyValue last = ClusterTimeline.pair(deletion.getLast());
    ObjectFields fields = ObjectFields.of(last.value());
    isEncrypted = DeletionStart.isEncrypted(last.value());
    // Other applications use the same root.
    boolean isForeign =
        last.version() > 0
            && !last.value().startsWith(Bytes.utf8("k8s"))
            && !fields.has("kind")
            && !fields.has("metadata");
    object = ObjectKey.of(root, key).filter(it -> keys == 1 && (!isForeign || it.isContainer()));
    kind = object.map(it -> it.kind(fields)).orElse("");
    uid = fields.uid();
    owners = fields.list("metadata", "ownerReferences").map(owner -> owner.text("uid")).toList();
    deletionTimestamp = fields.text("metadata", "deletionTimestamp");
    mayBeMarked =
        object.isPresent()
            && (last.version() <= 0
                || DeletionStart.isMarked(fields)
                || (isEncrypted
                    && last.version() > 1
                    && unixSeconds - modifiedSeconds <= DeletionStart.MARK_SECONDS_MAX));
    isByController = is(it -> Routine.isByController(it, fields));
    isRoutine = isByController;
  }

  boolean is(Predicate<ObjectKey> test) {
    return object.filter(test).isPresent();
  }

  /** False for the pods, endpoints and the like that went with another object. */
  boolean isSignificant() {
    return isRequested() || !is(ObjectKey::isRoutine);
  }

  /**
   * Whether a controller has cleaned it up, or creates another. A Job with a TTL is marked first.
   */
  boolean isReplaceable() {
    return isByController && !(is(it -> it.is("jobs")) && owners.isEmpty() && !mayBeMarked);
  }

  /** Whether no other deletion has caused it. */
  boolean isRequested() {
    return cause.equals(this);
  }

  Bytes directory() {
    return directoryOf(key);
  }

  Bytes application() {
    return applicationOf(key);
  }

  /** A key up to its last slash. */
  static Bytes directoryOf(Bytes key) {
    int end = key.size();
    while (end > 0 && key.at(end - 1) != '/') {
      end--;
    }
    return key.slice(0, end);
  }

  /** The first level of a key, such as {@code /app/}; empty if there is none. */
  static Bytes applicationOf(Bytes key) {
    for (int end = 1; end < key.size(); end++) {
      if (key.at(end) == '/') {
        return key.slice(0, end + 1);
      }
    }
    return Bytes.EMPTY;
  }
}
