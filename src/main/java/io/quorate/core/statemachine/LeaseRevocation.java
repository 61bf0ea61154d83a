package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.WriteTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys of a lease in key order, as etcd does, in steps of bounded memory. It reads the
 * short keys page by page, and merges the long ones into them, which it has to sort. If the long
 * ones are too many for that, it scans all keys of the store for those of the lease.
 */
final class LeaseRevocation {
  private static final int PAGE_KEYS_MAX = 1_000;

  private final KvStore store;
  private final WriteTxn txn;
  private final long lease;
  private final TreeSet<Bytes> longKeys = new TreeSet<>();
  private long longKeysBytes;
  private Bytes nextShortKey = Bytes.EMPTY;
  // The keys that are left to scan, if the revocation scans.
  private @Nullable KeyRange unscanned;

  /**
   * @param sortedBytesMax the most bytes of long keys that are sorted in memory
   */
  LeaseRevocation(KvStore store, WriteTxn txn, long lease, long sortedBytesMax) {
    this.store = store;
    this.txn = txn;
    this.lease = lease;
    AttachedKeys.forEachLong(
        store,
        lease,
        key -> {
          longKeys.add(key);
          longKeysBytes += key.size();
          return longKeysBytes <= sortedBytesMax;
        });
    if (longKeysBytes > sortedBytesMax) {
      longKeys.clear();
      unscanned = new KeyRange(Bytes.EMPTY, null);
    }
  }

  /** Executes one step; returns whether all keys are deleted. */
  boolean proceed() {
    txn.beginStep();
    if (unscanned != null) {
      unscanned = txn.deleteSome(unscanned, row -> row.kv().lease() == lease);
      return unscanned == null;
    }
    List<Bytes> page = new ArrayList<>();
    do {
      page.clear();
      AttachedKeys.forEachShort(
          store, lease, nextShortKey, key -> page.add(key) && page.size() < PAGE_KEYS_MAX);
      for (Bytes key : page) {
        if (!deleteLongKeysBelow(key) || txn.isStepFull()) {
          return false;
        }
        txn.delete(key, false);
        nextShortKey = KeyRange.successor(key);
      }
    } while (page.size() == PAGE_KEYS_MAX);
    return deleteLongKeysBelow(null);
  }

  /** Deletes the long keys below {@code bound}, or all; false if the step is full before. */
  private boolean deleteLongKeysBelow(@Nullable Bytes bound) {
    while (!longKeys.isEmpty() && (bound == null || longKeys.first().compareTo(bound) < 0)) {
      if (txn.isStepFull()) {
        return false;
      }
      txn.delete(longKeys.first(), false);
      longKeys.remove(longKeys.first());
    }
    return true;
  }
}
