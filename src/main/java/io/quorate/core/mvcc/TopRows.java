package io.quorate.core.mvcc;

import io.quorate.core.mvcc.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The first rows of a range in the order that it asks for. It holds no more rows than the limit,
 * however many it is offered. Rows that the order does not tell apart are in key order.
 */
final class TopRows {
  private final Comparator<RevisionRow> order;
  private final KvOp.Sort sort;
  private final long limit;
  private final PairMeter meter;
  private final PriorityQueue<RevisionRow> worstFirst;
  private boolean cut;

  TopRows(KvOp.Range range, PairMeter meter) {
    this.order = Comparator.comparing(RevisionRow::kv, order(range.sort()));
    this.sort = range.sort();
    this.limit = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
    this.meter = meter;
    this.worstFirst = new PriorityQueue<>(order.reversed());
  }

  /** The order of pairs that {@code sort} asks for. */
  static Comparator<MvccKeyValue> order(KvOp.Sort sort) {
    Comparator<MvccKeyValue> ascending =
        switch (sort.target()) {
          case KEY -> Comparator.comparing(MvccKeyValue::key);
          case VERSION -> Comparator.comparingLong(MvccKeyValue::version);
          case CREATE -> Comparator.comparingLong(MvccKeyValue::createRevision);
          case MOD -> Comparator.comparingLong(MvccKeyValue::modRevision);
          case VALUE -> Comparator.comparing(kv -> kv.value().bytes());
        };
    return (sort.order() == KvOp.SortOrder.DESCEND ? ascending.reversed() : ascending)
        .thenComparing(MvccKeyValue::key);
  }

  /** {@code kv} in a form that {@code sort} can compare many times without decompressing it. */
  static MvccKeyValue sortable(MvccKeyValue kv, KvOp.Sort sort) {
    return sort.target() == KvOp.SortTarget.VALUE ? kv.with(Value.of(kv.value().bytes())) : kv;
  }

  void offer(RevisionRow stored) {
    RevisionRow row = new RevisionRow(sortable(stored.kv(), sort), stored.sub(), stored.previous());
    if (worstFirst.size() == limit) {
      cut = true;
      if (order.compare(row, worstFirst.element()) > 0) {
        return;
      }
      meter.add(-worstFirst.remove().kv().heapBytes());
    }
    meter.add(row.kv().heapBytes());
    worstFirst.add(row);
  }

  /** Whether the limit has cut rows off. */
  boolean isCut() {
    return cut;
  }

  List<RevisionRow> inOrder() {
    List<RevisionRow> rows = new ArrayList<>(worstFirst);
    rows.sort(order);
    return rows;
  }
}
