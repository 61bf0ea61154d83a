package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.ObjectFields;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The objects to restore, without their values, and the order in which to write them.
 *
 * <p>Definitions come first. A missing namespace is written late, since the API server lets no
 * controller create anything until it exists. Its service accounts come directly before it. An
 * object whose owner has an owner waits until both are written: if the garbage collector sees it
 * first, it examines the owner, remembers the owner's owner as deleted, and deletes them again.
 */
final class ObjectGraph {
  private static final int OBJECTS_MAX = 300_000;

  /** Also ends cycles of owners. */
  private static final int DEPTH_MAX = 8;

  /** The usual number of owners above the objects of a resource, for those that are encrypted. */
  private static final Map<String, Integer> USUAL_DEPTHS =
      Map.of("replicasets", 1, "jobs", 1, "controllerrevisions", 1, "endpointslices", 1, "pods", 2);

  /** What becomes of an object. What it owns shares a later one of these. */
  enum Fate {
    RESTORED,
    /** Restored, but its controller may rightly delete it again, as a finished job. */
    EXPIRING,
    /** Its processes or addresses are gone, so its controller creates another, or it was ending. */
    LEFT_OUT
  }

  /** The groups in which objects are written, in the order for a missing namespace. */
  enum Group {
    DEFINITIONS,
    PASSIVE,
    OWNERS,
    ACCOUNTS,
    NAMESPACE,
    /** What the last two own. */
    DEPENDENTS
  }

  /**
   * @param depth how many owners are above the objects
   */
  record Stage(Group group, int depth) {
    boolean waits() {
      return depth > 1;
    }
  }

  /**
   * One object.
   *
   * @param interval the keys with which it is read
   * @param uid empty if the value cannot be decoded
   * @param owners their UIDs
   */
  record Item(
      Bytes key,
      ObjectKey path,
      Interval interval,
      String kind,
      String uid,
      List<String> owners,
      Fate own,
      Group group) {}

  private final Map<Bytes, Item> byKey = new LinkedHashMap<>();
  private final Map<String, Item> byUid = new HashMap<>();
  private final Set<ObjectKey> selecting = new HashSet<>();

  static void checkSize(int objects) {
    if (objects > OBJECTS_MAX) {
      throw new BadPointException(
          "there are more than %d objects; revert their prefixes".formatted(OBJECTS_MAX));
    }
  }

  /** Adds an object. Services come before their endpoints. */
  void add(ObjectKey path, Interval interval, KeyValue pair, ObjectFields object) {
    checkSize(byKey.size() + 1);
    if (path.is("services/specs") && object.has("spec", "selector")) {
      selecting.add(path);
    }
    List<String> owners = Routine.owners(object, "uid");
    Fate fate =
        pair.version() == KeyState.LOST && path.isRoutine() ? Fate.LEFT_OUT : fate(path, object);
    String kind = path.kind(object);
    Item item =
        new Item(pair.key(), path, interval, kind, object.uid(), owners, fate, group(path, object));
    byKey.put(item.key(), item);
    if (!item.uid().isEmpty()) {
      byUid.put(item.uid(), item);
    }
  }

  private Fate fate(ObjectKey path, ObjectFields object) {
    boolean isControlled = Routine.isControlled(object);
    boolean isFinished = Routine.isFinished(object);
    boolean isRecreated =
        switch (path.resource()) {
          case "pods" -> isControlled && !isFinished;
          case "services/endpoints" -> selecting.contains(path.serviceKey());
          case "endpointslices", "apiregistration.k8s.io/apiservices", "persistentvolumes" ->
              Routine.of(path, object) == Routine.MANAGED;
          default -> false;
        };
    if (isRecreated || DeletionStart.isMarked(object)) {
      return Fate.LEFT_OUT;
    }
    // Writing a job again that has finished and expired within seconds would run it again.
    String ttl = object.text("spec", "ttlSecondsAfterFinished");
    boolean expires = isControlled || isFinished || ttl.length() == 1;
    return expires && path.is("pods", "jobs") ? Fate.EXPIRING : Fate.RESTORED;
  }

  private static Group group(ObjectKey path, ObjectFields object) {
    if (path.is(ObjectKey.DEFINITIONS)) {
      return Group.DEFINITIONS;
    }
    if (path.is("serviceaccounts")
        || (path.is("configmaps") && path.name().equals("kube-root-ca.crt"))) {
      return Group.ACCOUNTS;
    }
    // A token is deleted unless its account exists.
    if (path.is(ObjectKey.NAMESPACES)
        || object.text("type").equals("kubernetes.io/service-account-token")) {
      return Group.NAMESPACE;
    }
    return path.isOwner() ? Group.OWNERS : Group.PASSIVE;
  }

  Collection<Item> all() {
    return byKey.values();
  }

  Optional<Item> get(Bytes key) {
    return Optional.ofNullable(byKey.get(key));
  }

  /** The owners of {@code item} among these, then theirs, and so on. */
  List<List<Item>> ancestors(Item item) {
    return Stream.iterate(ownersOf(List.of(item)), level -> !level.isEmpty(), this::ownersOf)
        .limit(DEPTH_MAX)
        .toList();
  }

  private List<Item> ownersOf(List<Item> items) {
    return items.stream()
        .flatMap(item -> item.owners().stream())
        .distinct()
        .flatMap(uid -> Stream.ofNullable(byUid.get(uid)))
        .toList();
  }

  Fate fate(Item item) {
    // An object lives as long as any of its owners does.
    return ancestors(item).stream()
        .map(level -> Collections.min(level.stream().map(Item::own).toList()))
        .reduce(item.own(), BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  Stage stage(Item item) {
    List<List<Item>> above = ancestors(item);
    int depth =
        item.uid().isEmpty() ? USUAL_DEPTHS.getOrDefault(item.path().resource(), 0) : above.size();
    if (above.stream()
        .flatMap(List::stream)
        .anyMatch(owner -> owner.group().compareTo(Group.OWNERS) > 0)) {
      return new Stage(Group.DEPENDENTS, depth);
    }
    return new Stage(
        item.group() == Group.PASSIVE && depth > 0 ? Group.OWNERS : item.group(), depth);
  }
}
