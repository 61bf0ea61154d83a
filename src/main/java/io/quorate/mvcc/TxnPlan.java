package io.quorate.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The operations that a request executes. As in etcd, all conditions, nested ones too, are
 * evaluated against the state before the transaction. So a nested condition never sees what its
 * parent wrote, and all operations can be checked before the first one writes.
 */
public final class TxnPlan {
  private final KvOp request;
  private final long revision;
  // Whether the conditions held, for each transaction on the path, in the order of the request.
  private final List<Boolean> path = new ArrayList<>(0);
  private final List<KvOp> ops = new ArrayList<>(1);

  private TxnPlan(KvOp request, long revision) {
    this.request = request;
    this.revision = revision;
  }

  /** The plan of an operation that is no transaction. */
  static TxnPlan of(KvOp op) {
    TxnPlan plan = new TxnPlan(op, 0);
    plan.ops.add(op);
    return plan;
  }

  /** The plan of {@code txn} in the state {@code before}. */
  static TxnPlan of(StoreView before, KvOp.Txn txn) {
    TxnPlan plan = new TxnPlan(txn, before.revision());
    plan.choose(before, txn);
    return plan;
  }

  /** The result of {@code txn}, a transaction of ranges alone. */
  public static KvOpResult.Txn read(StoreView view, KvOp.Txn txn, PairMeter meter) {
    TxnPlan plan = of(view, txn);
    plan.ops.forEach(op -> RangeReader.check(view, ((KvOp.Range) op).revision()));
    List<KvOpResult> results = new ArrayList<>();
    plan.ops.forEach(op -> results.add(RangeReader.execute(view, (KvOp.Range) op, meter)));
    return (KvOpResult.Txn) plan.assemble(results);
  }

  /** The ranges, puts and deletions, in order. */
  List<KvOp> ops() {
    return ops;
  }

  /** The number of results: those of {@link #ops}, and of the transactions on the path. */
  int size() {
    return ops.size() + path.size();
  }

  /** The result of the request, from those of {@link #ops}. */
  KvOpResult assemble(List<KvOpResult> results) {
    return assemble(request, revision, path.iterator(), results.iterator());
  }

  private static KvOpResult assemble(
      KvOp op, long revisionBefore, Iterator<Boolean> path, Iterator<KvOpResult> results) {
    if (!(op instanceof KvOp.Txn txn)) {
      return results.next();
    }
    boolean succeeded = path.next();
    List<KvOpResult> nested = new ArrayList<>();
    long revision = revisionBefore;
    for (KvOp each : succeeded ? txn.success() : txn.failure()) {
      KvOpResult result = assemble(each, revision, path, results);
      nested.add(result);
      revision = result.revision();
    }
    return new KvOpResult.Txn(revision, succeeded, nested);
  }

  private void choose(StoreView before, KvOp.Txn txn) {
    boolean succeeded = holds(before, txn.compares());
    path.add(succeeded);
    for (KvOp each : succeeded ? txn.success() : txn.failure()) {
      if (each instanceof KvOp.Txn nested) {
        choose(before, nested);
      } else {
        ops.add(each);
      }
    }
  }

  private static boolean holds(StoreView before, List<KvOp.Compare> compares) {
    for (KvOp.Compare compare : compares) {
      if (!holds(before, compare)) {
        return false;
      }
    }
    return true;
  }

  private static boolean holds(StoreView before, KvOp.Compare compare) {
    if (compare.keys().isSingle()) {
      RevisionRow row = before.get(compare.keys().from(), before.revision());
      return row == null ? holdsForMissing(compare) : holds(compare, row.kv());
    }
    boolean withValues = compare.target() == KvOp.Target.VALUE;
    try (StoreView.Scan scan = before.scan(compare.keys(), before.revision(), withValues)) {
      if (!scan.next()) {
        return holdsForMissing(compare);
      }
      do {
        if (!holds(compare, scan.row().kv())) {
          return false;
        }
      } while (scan.next());
      return true;
    }
  }

  /** A missing key has no value, not even an empty one; its numbers are all 0. */
  private static boolean holdsForMissing(KvOp.Compare compare) {
    return compare.target() != KvOp.Target.VALUE
        && holds(compare, MvccKeyValue.tombstone(Bytes.EMPTY, 0));
  }

  private static boolean holds(KvOp.Compare compare, MvccKeyValue kv) {
    int order =
        switch (compare.target()) {
          case VERSION -> Long.compare(kv.version(), compare.number());
          case CREATE -> Long.compare(kv.createRevision(), compare.number());
          case MOD -> Long.compare(kv.modRevision(), compare.number());
          case LEASE -> Long.compare(kv.lease(), compare.number());
          case VALUE -> kv.value().compareTo(valueOf(compare));
        };
    return switch (compare.relation()) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case NOT_EQUAL -> order != 0;
    };
  }

  private static Bytes valueOf(KvOp.Compare compare) {
    Bytes value = compare.value();
    return value == null ? Bytes.EMPTY : value;
  }
}
