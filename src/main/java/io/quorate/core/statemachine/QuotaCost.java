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
    return switch (op) {
      case KvOp.Put put -> PUT_OVERHEAD_BYTES + (long) put.key().size() + put.value().size();
      case KvOp.Txn txn -> Math.max(sum(txn.success()), sum(txn.failure()));
      case KvOp.Range _, KvOp.DeleteRange _ -> 0;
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
