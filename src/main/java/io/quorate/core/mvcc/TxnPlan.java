package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
  // The rest of each chosen branch that is not planned yet, the innermost first.
  private final Deque<Iterator<KvOp>> branches = new ArrayDeque<>(0);
  // The transaction whose conditions are being evaluated, and how many of them have held.
  private KvOp.@Nullable Txn undecided;
  private int held;

  private TxnPlan(KvOp request, long revision) {
    this.request = request;
    this.revision = revision;
  }

  /** Begins the plan of {@code op} in the state at {@code revision}; see {@link #advance}. */
  static TxnPlan of(KvOp op, long revision) {
    TxnPlan plan = new TxnPlan(op, revision);
    plan.take(op);
    return plan;
  }

  /** Whether all conditions on the path are evaluated. */
  boolean isComplete() {
    return undecided == null;
  }

  /** Evaluates at most one condition in {@code before}, a view of the plan's revision. */
  void advance(StoreView before) {
    KvOp.Txn txn = Objects.requireNonNull(undecided, "the plan is complete");
    List<KvOp.Compare> compares = txn.compares();
    boolean holds = compares.isEmpty() || holds(before, compares.get(held));
    if (holds && ++held < compares.size()) {
      return;
    }
    undecided = null;
    path.add(holds);
    branches.push((holds ? txn.success() : txn.failure()).iterator());
    while (undecided == null && !branches.isEmpty()) {
      if (branches.element().hasNext()) {
        take(branches.element().next());
      } else {
        branches.pop();
      }
    }
  }

  private void take(KvOp op) {
    if (op instanceof KvOp.Txn txn) {
      undecided = txn;
      held = 0;
    } else {
      ops.add(op);
    }
  }

  /** The result of {@code txn}, a transaction of ranges alone. */
  public static KvOpResult.Txn read(StoreView view, KvOp.Txn txn, PairMeter meter) {
    TxnPlan plan = of(txn, view.revision());
    while (!plan.isComplete()) {
      plan.advance(view);
    }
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

  private static boolean holds(StoreView before, KvOp.Compare compare) {
    boolean withValues = compare.target() == KvOp.Target.VALUE;
    if (compare.keys().isSingle()) {
      Bytes key = compare.keys().from();
      long revision = before.revision();
      RevisionRow row =
          withValues ? before.get(key, revision) : before.getWithoutValue(key, revision);
      return row == null ? holdsForMissing(compare) : holds(compare, row.kv());
    }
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
          case VALUE -> kv.value().bytes().compareTo(valueOf(compare));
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
