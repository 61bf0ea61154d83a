package io.quorate.server.api.kv;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The check for transactions that could write a key twice: by two puts, or by a put and a deletion,
 * in lists that may both be executed. Of the success and failure lists of one transaction, only one
 * is executed.
 */
final class TxnOverlap {
  private final TreeSet<Bytes> puts = new TreeSet<>();
  private final List<KeyRange> deletes = new ArrayList<>();

  private TxnOverlap() {}

  /**
   * Checks both lists of {@code txn}, and nested transactions.
   *
   * @throws io.quorate.base.EtcdException {@code DUPLICATE_KEY}
   */
  static void check(KvOp.Txn txn) {
    of(txn.success());
    of(txn.failure());
  }

  private static TxnOverlap of(List<KvOp> ops) {
    TxnOverlap writes = new TxnOverlap();
    for (KvOp op : ops) {
      if (op instanceof KvOp.DeleteRange delete) {
        writes.deletes.add(delete.keys());
      }
    }
    for (KvOp op : ops) {
      if (op instanceof KvOp.Txn nested) {
        TxnOverlap success = of(nested.success());
        TxnOverlap failure = of(nested.failure());
        writes.addPuts(success.puts, Set.of());
        writes.addPuts(failure.puts, success.puts);
        writes.deletes.addAll(success.deletes);
        writes.deletes.addAll(failure.deletes);
      }
    }
    for (KvOp op : ops) {
      if (op instanceof KvOp.Put put) {
        writes.addPuts(Set.of(put.key()), Set.of());
      }
    }
    return writes;
  }

  private void addPuts(Set<Bytes> keys, Set<Bytes> mayRepeat) {
    for (Bytes key : keys) {
      boolean duplicate = !puts.add(key) && !mayRepeat.contains(key);
      if (duplicate || deletes.stream().anyMatch(range -> overlaps(range, key))) {
        throw EtcdError.DUPLICATE_KEY.exception();
      }
    }
  }

  /**
   * Whether a deletion of {@code range} overlaps with {@code key}. A deletion without an upper
   * bound never does: etcd takes its range end for an ordinary key in this check, which makes the
   * range empty.
   */
  private static boolean overlaps(KeyRange range, Bytes key) {
    return range.to() != null && range.contains(key);
  }
}
