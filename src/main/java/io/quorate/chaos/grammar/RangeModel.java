package io.quorate.chaos.grammar;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What the options of a range, and a comparison, make of the pairs in their interval. */
final class RangeModel {
  private RangeModel() {}

  /** Whether etcd reads the range in the order of keys, and stops at its limit. */
  static boolean isInKeyOrder(RangeRequest range) {
    return range.getSortOrder() == RangeRequest.SortOrder.NONE
        || (range.getSortOrder() == RangeRequest.SortOrder.ASCEND
            && range.getSortTarget() == RangeRequest.SortTarget.KEY);
  }

  static boolean isFiltered(RangeRequest range) {
    return (range.getMinModRevision()
            | range.getMaxModRevision()
            | range.getMinCreateRevision()
            | range.getMaxCreateRevision())
        != 0;
  }

  /** The response without a header; {@code pairs} are in the order of their keys. */
  static RangeResponse.Builder respond(RangeRequest range, List<KeyValue> pairs) {
    RangeResponse.Builder response = RangeResponse.newBuilder().setCount(pairs.size());
    if (range.getCountOnly()) {
      return response;
    }
    long limit = range.getLimit() > 0 ? Math.min(range.getLimit(), pairs.size()) : pairs.size();
    // With a sort target but no order, etcd sorts only the pairs that it has read.
    long read = isInKeyOrder(range) && !isFiltered(range) ? limit + 1 : pairs.size();
    Comparator<KeyValue> ascending = order(range.getSortTarget());
    boolean descends = range.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    List<KeyValue> sorted =
        pairs.stream()
            .limit(read)
            .filter(kv -> passes(range, kv))
            .sorted(descends ? ascending.reversed() : ascending)
            .toList();
    sorted.stream().limit(limit).map(kv -> project(range, kv)).forEach(response::addKvs);
    return response.setMore(sorted.size() > limit);
  }

  /**
   * The possible results, in key order, of a stream that has {@code read} one pair beyond its
   * limit. The last chunk is sorted with that pair and drops its highest one. The server chooses
   * where that chunk starts.
   */
  static List<List<KeyValue>> streamed(RangeRequest range, List<KeyValue> read) {
    Comparator<KeyValue> order = order(range.getSortTarget());
    List<KeyValue> dropped = new ArrayList<>();
    KeyValue highest = read.get(read.size() - 1);
    for (int start = read.size() - 2; start >= 0; start--) {
      if (order.compare(read.get(start), highest) > 0) {
        highest = read.get(start);
      }
      dropped.add(highest);
    }
    return dropped.stream()
        .distinct()
        .map(drop ->
            read.stream().filter(kv -> !kv.equals(drop)).map(kv -> project(range, kv)).toList())
        .toList();
  }

  private static KeyValue project(RangeRequest range, KeyValue kv) {
    return range.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv;
  }

  static Comparator<KeyValue> order(RangeRequest.SortTarget target) {
    Comparator<ByteString> bytes = ByteString.unsignedLexicographicalComparator();
    return switch (target) {
      case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, bytes);
      case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
      case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
      case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
      case VALUE -> Comparator.comparing(KeyValue::getValue, bytes);
    };
  }

  static boolean holds(Compare compare, List<KeyValue> pairs) {
    if (pairs.isEmpty()) {
      return compare.getTarget() != Compare.CompareTarget.VALUE
          && holds(compare, KeyValue.getDefaultInstance());
    }
    return pairs.stream().allMatch(kv -> holds(compare, kv));
  }

  private static boolean holds(Compare compare, KeyValue kv) {
    int sign =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
          case LEASE -> Long.compare(kv.getLease(), compare.getLease());
          case VALUE, UNRECOGNIZED ->
              KeyInterval.bytes(kv.getValue()).compareTo(KeyInterval.bytes(compare.getValue()));
        };
    return switch (compare.getResult()) {
      case EQUAL, UNRECOGNIZED -> sign == 0;
      case NOT_EQUAL -> sign != 0;
      case GREATER -> sign > 0;
      case LESS -> sign < 0;
    };
  }

  private static boolean passes(RangeRequest range, KeyValue kv) {
    return within(kv.getModRevision(), range.getMinModRevision(), range.getMaxModRevision())
        && within(
            kv.getCreateRevision(), range.getMinCreateRevision(), range.getMaxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return revision >= min && (max == 0 || revision <= max);
  }
}
