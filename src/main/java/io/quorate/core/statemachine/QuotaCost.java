package io.quorate.core.statemachine;

import io.quorate.core.mvcc.KvOp;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The space that a request may need, as etcd estimates it: nothing for deletions and reads, and the
 * more expensive of a transaction's two lists.
 */
public final class QuotaCost {
  /** The cost of a put beyond its key and value, in bytes. */
  private static final int PUT_OVERHEAD_BYTES = 256;

  /** The cost of a lease, in bytes. */
  public static final int LEASE_BYTES = LeaseTable.COUNTED_BYTES;

  private QuotaCost() {}

  /** The most bytes that {@code op} may need. */
  public static long of(KvOp op) {
    return sum(op, put -> PUT_OVERHEAD_BYTES + (long) put.key().size() + put.value().size());
  }

  /** How many puts of {@code op} may keep their value, and so store it once more. */
  public static long rewrites(KvOp op) {
    return sum(op, put -> put.ignoreValue() ? 1 : 0);
  }

  private static long sum(KvOp op, ToLongFunction<KvOp.Put> cost) {
    return switch (op) {
      case KvOp.Put put -> cost.applyAsLong(put);
      case KvOp.Txn txn -> Math.max(sum(txn.success(), cost), sum(txn.failure(), cost));
      case KvOp.Range _, KvOp.DeleteRange _ -> 0;
    };
  }

  private static long sum(List<KvOp> ops, ToLongFunction<KvOp.Put> cost) {
    long total = 0;
    for (KvOp op : ops) {
      total += sum(op, cost);
    }
    return total;
  }
}
