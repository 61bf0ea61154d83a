package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.tools.values.ObjectFields;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The keys that one revision has deleted, or an object that is still being deleted.
 *
 * @param key the key, or the common prefix of the keys
 * @param names all the keys, or none if they are many
 * @param revision for an object that is still being deleted, that of its last write
 * @param created the highest create revision of the keys
 * @param object present for a single Kubernetes object
 * @param openUntil 0, unless its dependents may be missing from the log, as while it is still being
 *     deleted; then the revision that has stopped its deletion, or the maximum
 * @param start its end, if it is routine or known to follow its container, since these are many
 * @param owners their UIDs; for an earlier revision of a Helm release, the key of the latest
 */
record Removal(
    Bytes key,
    long keys,
    List<Bytes> names,
    long revision,
    long unixSeconds,
    long created,
    Optional<ObjectKey> object,
    LastWrite last,
    long openUntil,
    DeletionStart start,
    Routine routine,
    List<String> owners) {
  /** The last write of the keys. What is unknown is 0 or empty. */
  record LastWrite(
      long revision,
      long unixSeconds,
      String kind,
      String uid,
      String deletionTimestamp,
      boolean isOpaque,
      boolean mayBeMarked) {}

  static Removal of(String root, io.quorate.proto.own.Deletion found, long openUntil) {
    Bytes key = ClusterTimeline.bytes(found.getPrefix());
    long keys = found.getKeys();
    long written = found.getLast().getUnixSeconds();
    KeyValue last = ClusterTimeline.pair(found.getLast());
    ObjectFields fields = ObjectFields.of(last.value());
    // Other applications use the same root.
    boolean isForeign = last.version() > 0 && !isObject(last.value(), fields);
    Optional<ObjectKey> object =
        ObjectKey.of(root, key).filter(it -> keys == 1 && (!isForeign || it.isContainer()));
    String kind = object.map(it -> it.kind(fields)).orElse("");
    String timestamp = fields.text("metadata", "deletionTimestamp").intern();
    boolean isOpaque = fields.isOpaque();
    boolean isRecent =
        last.version() > 1 && found.getUnixSeconds() - written <= DeletionStart.MARK_SECONDS_MAX;
    boolean mayBeMarked =
        object.isPresent()
            && (last.version() <= 0 || DeletionStart.isMarked(fields) || (isOpaque && isRecent));
    return new Removal(
        key,
        keys,
        keys == 1
            ? List.of(key)
            : found.getNamesList().stream().map(ClusterTimeline::bytes).toList(),
        found.getRevision(),
        found.getUnixSeconds(),
        found.getCreateRevision(),
        object,
        new LastWrite(
            found.getModRevision(), written, kind, fields.uid(), timestamp, isOpaque, mayBeMarked),
        openUntil,
        new DeletionStart(found.getRevision(), found.getUnixSeconds()),
        object.map(it -> Routine.of(it, fields)).orElse(Routine.NO),
        List.copyOf(Routine.owners(fields, "uid").stream().map(String::intern).toList()));
  }

  static boolean isObject(Bytes value, ObjectFields fields) {
    return ObjectFields.hasMagic(value) || fields.has("kind") || fields.has("metadata");
  }

  Removal with(DeletionStart start, Routine routine, List<String> owners) {
    return new Removal(
        key,
        keys,
        names,
        revision,
        unixSeconds,
        created,
        object,
        last,
        openUntil,
        start,
        routine,
        owners);
  }

  boolean is(Predicate<ObjectKey> test) {
    return object.filter(test).isPresent();
  }

  boolean isOpen() {
    return openUntil > 0;
  }

  boolean isRoutine() {
    return routine != Routine.NO;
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
