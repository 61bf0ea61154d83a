package io.quorate.node.space;

import io.quorate.base.Bytes;
import io.quorate.base.KubernetesKeys;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.SpaceUsage.Group;
import io.quorate.core.mvcc.StoreView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the resources of Kubernetes in a store, and writes that create objects. Stateless. */
final class Resources {
  /** After so many keys and directories, the search for roots lists no further directory. */
  private static final int SEARCHED_MAX = 2048;

  /** What it lists of one directory. */
  private static final PageLimits CHILDREN = new PageLimits(1000, 1L << 20, 1L << 20);

  private static final Bytes SLASH = Bytes.utf8("/");

  /** The directory of a resource below its root. */
  private static final Pattern DIRECTORY =
      Pattern.compile("(?:([a-z0-9.-]{1,253})/)?([a-z0-9-]{1,63})/");

  /** The control plane stops without new objects of these. Minions are nodes. */
  private static final Set<String> ESSENTIAL =
      Set.of(
          "leases",
          "masterleases",
          "peerserverleases",
          "minions",
          "csinodes",
          "ranges",
          "ipaddresses");

  /**
   * @param name as kubectl takes it
   * @param bytes the size of its objects, with the deleted ones that are not removed yet
   */
  record Resource(Bytes prefix, String name, long bytes) {}

  private record Directory(Bytes prefix, int parts) {}

  private Resources() {}

  /** The {@linkplain KubernetesKeys roots} in the store; empty if it is not that of Kubernetes. */
  static List<Bytes> roots(StoreView view) {
    List<Bytes> roots = new ArrayList<>();
    // The default comes first, however many other directories there are.
    Queue<Directory> queue =
        new ArrayDeque<>(
            List.of(new Directory(Bytes.utf8(KubernetesKeys.ROOT), 1), new Directory(SLASH, 0)));
    long left = SEARCHED_MAX;
    for (Directory next = queue.poll(); next != null; next = queue.poll()) {
      if (view.getWithoutValue(KubernetesKeys.markerOf(next.prefix()), view.revision()) != null) {
        roots.add(next.prefix());
      } else if (next.parts() < KubernetesKeys.ROOT_PARTS_MAX && left > 0) {
        KeyListing.Page children =
            new KeyListing(next.prefix(), Bytes.EMPTY, 0, false, CHILDREN).children(view, SLASH);
        left -= children.next().isEmpty() ? children.items().size() : CHILDREN.items();
        for (KeyListing.Item child : children.items()) {
          if (child.pair() == null) {
            queue.add(new Directory(child.name(), next.parts() + 1));
          }
        }
      }
    }
    return roots.stream().distinct().toList();
  }

  /**
   * The groups with more than half of the live bytes. Deleted objects count first: they fill the
   * quota until they are compacted, and a cleanup must not shift the blame to another resource.
   *
   * @param usage the result of a scan {@linkplain SpaceUsage.Query#byResource by resource}
   * @param reserveBytes what has been written into the reserve. It does not count, so that a member
   *     that restarts finds what the others have found at the quota
   */
  static Stream<Group> dominant(SpaceUsage usage, long reserveBytes) {
    return Stream.<ToLongFunction<Group>>of(Group::bytes, Group::liveBytes)
        .flatMap(size -> {
          long half = (size.applyAsLong(usage.total()) - reserveBytes) / 2;
          return usage.groups().stream().filter(group -> size.applyAsLong(group) > half);
        });
  }

  /** The resource whose objects are {@code group}, unless it is essential. */
  static Optional<Resource> closable(Group group, List<Bytes> roots) {
    return roots.stream().flatMap(root -> resource(root, group).stream()).findFirst();
  }

  private static Optional<Resource> resource(Bytes root, Group group) {
    Bytes prefix = group.prefix();
    if (!prefix.startsWith(root)) {
      return Optional.empty();
    }
    Matcher parts = DIRECTORY.matcher(prefix.slice(root.size(), prefix.size()).utf8());
    if (!parts.matches() || (parts.group(1) == null && ESSENTIAL.contains(parts.group(2)))) {
      return Optional.empty();
    }
    String name =
        switch (parts.group()) {
          case "services/specs/" -> "services";
          case "services/endpoints/" -> "endpoints";
          case "controllers/" -> "replicationcontrollers";
          default -> parts.group(2) + (parts.group(1) == null ? "" : "." + parts.group(1));
        };
    return Optional.of(new Resource(prefix, name, group.bytes()));
  }

  /** Whether {@code op} may put a key for which {@code isNew} holds. */
  static boolean creates(KvOp op, Predicate<Bytes> isNew) {
    return switch (op) {
      case KvOp.Put put -> isNew.test(put.key());
      case KvOp.Range _, KvOp.DeleteRange _ -> false;
      case KvOp.Txn txn ->
          txn.success().stream()
                  .anyMatch(each -> creates(each, key -> !demands(txn, key) && isNew.test(key)))
              || txn.failure().stream().anyMatch(each -> creates(each, isNew));
    };
  }

  /**
   * Whether {@code txn} succeeds only if {@code key} exists, which this member may not know yet.
   */
  private static boolean demands(KvOp.Txn txn, Bytes key) {
    return txn.compares().stream()
        .anyMatch(compare ->
            compare.target() == KvOp.Target.MOD
                && compare.relation() == KvOp.Relation.EQUAL
                && compare.number() > 0
                && compare.keys().equals(KeyRange.single(key)));
  }
}
