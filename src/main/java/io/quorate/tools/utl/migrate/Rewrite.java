package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds a request for a revision that a cluster would refuse as a list of single writes. The source
 * has accepted some request for it: the end of a lease, or a transaction that may have deleted
 * ranges, and may have been nested. The result makes the same writes in the same order. Blocks.
 */
final class Rewrite {
  /** Three levels of this width, and one of single writes, fit the default of 128 operations. */
  private static final int LIST_OPS_MAX = 42;

  private final Client copy;
  private final List<MvccKeyValue> pairs;

  /** The position of each put in {@link #pairs}. No request can put a key twice. */
  private final TreeMap<Bytes, Integer> puts = new TreeMap<>();

  /**
   * @param copy has the revision before that of {@code pairs}
   */
  Rewrite(Client copy, List<MvccKeyValue> pairs) {
    this.copy = copy;
    this.pairs = pairs;
    for (int i = 0; i < pairs.size(); i++) {
      if (!pairs.get(i).isTombstone()) {
        puts.put(pairs.get(i).key(), i);
      }
    }
  }

  static boolean writesAKeyTwice(List<MvccKeyValue> pairs) {
    return pairs.stream().map(MvccKeyValue::key).distinct().count() < pairs.size();
  }

  /** The lease of the copy whose end makes exactly these writes. */
  Optional<Long> endedLease() {
    if (endOfDeletion(0) < pairs.size()) {
      return Optional.empty();
    }
    List<Bytes> keys = pairs.stream().map(MvccKeyValue::key).toList();
    return result(copy.range(before(Interval.of(keys.getFirst())).only(Range.Parts.ALL)))
        .first()
        .map(KeyValue::lease)
        .filter(id -> id != 0)
        .filter(id ->
            Set.copyOf(result(copy.leases().timeToLive(id, true)).keys()).equals(Set.copyOf(keys)));
  }

  /** The transaction that makes these writes. */
  Txn txn() {
    List<Op> ops = new ArrayList<>();
    for (int next = 0; next < pairs.size(); ) {
      int end = endOfDeletion(next);
      if (end == next) {
        ops.add(ClusterCopy.op(pairs.get(next++)));
      } else {
        addDeletion(next, end, ops);
        next = end;
      }
    }
    if (writesAKeyTwice(pairs)) {
      // etcd lets a nested transaction delete what an earlier one has put.
      ops.replaceAll(op -> all(List.of(op)));
    }
    return nested(ops);
  }

  /** The end of the tombstones from {@code begin} on whose keys ascend. */
  private int endOfDeletion(int begin) {
    int end = begin;
    while (end < pairs.size()
        && pairs.get(end).isTombstone()
        && (end == begin || key(end - 1).compareTo(key(end)) < 0)) {
      end++;
    }
    return end;
  }

  /** etcd lets a put follow the deletion of its key only if that deletion has no upper bound. */
  private void addDeletion(int begin, int end, List<Op> ops) {
    int bounded = begin;
    while (bounded < end && puts.getOrDefault(key(bounded), -1) < end) {
      bounded++;
    }
    if (bounded > begin) {
      addRanges(begin, bounded, ops);
    }
    if (bounded < end) {
      ops.add(Delete.of(Interval.from(key(bounded))));
    }
  }

  /** Halves the keys until no other key lies between the first and the last one. */
  private void addRanges(int begin, int end, List<Op> ops) {
    if (end - begin == 1) {
      ops.add(ClusterCopy.op(pairs.get(begin)));
      return;
    }
    Interval range = Interval.between(key(begin), key(end - 1).concat(Bytes.wrap(new byte[1])));
    if (puts.subMap(range.key(), range.end()).isEmpty()
        && result(copy.range(before(range))).count() == end - begin) {
      ops.add(Delete.of(range));
    } else {
      int middle = begin + (end - begin) / 2;
      addRanges(begin, middle, ops);
      addRanges(middle, end, ops);
    }
  }

  private Bytes key(int position) {
    return pairs.get(position).key();
  }

  /** Counts keys before this revision. */
  private Range before(Interval keys) {
    return Range.of(keys).at(ClusterCopy.revisionOf(pairs) - 1).only(Range.Parts.COUNT);
  }

  private static Txn nested(List<Op> ops) {
    if (ops.size() <= LIST_OPS_MAX) {
      return all(ops);
    }
    List<Op> groups = new ArrayList<>();
    for (int i = 0; i < ops.size(); i += LIST_OPS_MAX) {
      groups.add(all(ops.subList(i, Math.min(ops.size(), i + LIST_OPS_MAX))));
    }
    return nested(groups);
  }

  private static Txn all(List<Op> ops) {
    return new Txn(List.of(), ops, List.of());
  }
}
