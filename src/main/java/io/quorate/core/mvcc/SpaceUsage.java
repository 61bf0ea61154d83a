package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.List;

/**
 * The space that the keys under a prefix take.
 *
 * @param revision the revision at which the scan began
 * @param groups the largest groups, in descending order
 * @param largest the live keys with the largest values, in descending order
 */
public record SpaceUsage(long revision, Group total, List<Group> groups, List<SizedPair> largest) {
  /** The heap that a group takes beyond its prefix, in bytes, rounded up. */
  private static final int GROUP_HEAP_BYTES = 96;

  /**
   * Which keys to add up, and how to group them.
   *
   * @param prefix empty for all keys
   * @param separator not empty
   * @param depth how many levels below the prefix form a group; at least 1
   * @param roots see {@link #byResource}; otherwise empty
   */
  public record Query(Bytes prefix, Bytes separator, int depth, List<Bytes> roots) {
    public Query(Bytes prefix, Bytes separator, int depth) {
      this(prefix, separator, depth, List.of());
    }

    /**
     * Groups the keys below the {@code roots} of Kubernetes by resource, quickly: the sizes of
     * large groups are estimates, and no keys are ranked. The history consists only of the last
     * values of deleted keys, for as long as the store has them.
     */
    public static Query byResource(List<Bytes> roots) {
      return new Query(Bytes.EMPTY, Bytes.utf8("/"), 1, roots);
    }
  }

  /**
   * The keys of a group.
   *
   * @param keys the number of live keys
   * @param liveBytes the size of these and of their values
   * @param historyBytes the size of the superseded versions and of the tombstones
   */
  public record Group(Bytes prefix, long keys, long liveBytes, long historyBytes) {
    /** Both sizes together. */
    public long bytes() {
      return liveBytes + historyBytes;
    }

    Group plus(long moreKeys, long moreLive, long moreHistory) {
      return new Group(prefix, keys + moreKeys, liveBytes + moreLive, historyBytes + moreHistory);
    }
  }

  /** The same with at most {@code limit} groups and keys. */
  public SpaceUsage first(int limit) {
    return new SpaceUsage(
        revision,
        total,
        groups.stream().limit(limit).toList(),
        largest.stream().limit(limit).toList());
  }

  /** The sum of the groups that are not listed; it has no prefix. */
  public Group other() {
    Group rest = new Group(Bytes.EMPTY, total.keys(), total.liveBytes(), total.historyBytes());
    for (Group group : groups) {
      rest = rest.plus(-group.keys(), -group.liveBytes(), -group.historyBytes());
    }
    return rest;
  }

  /** An estimate of the heap that this takes, in bytes. */
  public long heapBytes() {
    return GROUP_HEAP_BYTES
        + (long) total.prefix().size()
        + groups.stream().mapToLong(group -> GROUP_HEAP_BYTES + (long) group.prefix().size()).sum()
        + largest.stream().mapToLong(pair -> pair.kv().heapBytes()).sum();
  }
}
