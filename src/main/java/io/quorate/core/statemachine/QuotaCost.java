package io.quorate.core.statemachine;

import io.quorate.core.mvcc.KvOp;
import java.util.List;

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
    return switch (op.kind()) {
      case PUT -> {
        KvOp.Put put = (KvOp.Put) op;
        yield PUT_OVERHEAD_BYTES + (long) put.key().size() + put.value().size();
      }
      case TXN -> Math.max(sum(((KvOp.Txn) op).success()), sum(((KvOp.Txn) op).failure()));
      case RANGE, DELETE_RANGE -> 0;
    };
  }

  private static long sum(List<KvOp> ops) {
    long bytes = 0;
    for (KvOp op : ops) {
      bytes += of(op);
    }
    return bytes;
  }
}
