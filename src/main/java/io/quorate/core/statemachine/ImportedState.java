package io.quorate.core.statemachine;

import io.quorate.base.Ancestry;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.SystemTable;

/**
 * The replicated state besides the keys, as it comes from the store of another program. {@link
 * #toMemtable} has its rows. Used by one thread.
 */
public final class ImportedState {
  private final KvStore store =
      new KvStore(KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, /* diskBytes= */ 0);
  private final LeaseTable leases = new LeaseTable(store, 0);

  /** Adds a lease; its {@code remainingTtl} is 0 for the full TTL. */
  public void add(ReplicatedLease lease) {
    leases.set(lease);
  }

  /** Attaches {@code key} to {@code lease}. */
  public void attach(long lease, Bytes key) {
    leases.attach(lease, key);
  }

  /** Adds an alarm, which stays until an operator disarms it unless the quota raised it. */
  public void add(Alarm alarm, boolean byQuota) {
    store.putTable(SystemTable.ALARM, alarm.key(), new ByteWriter(1).put(byQuota).toBytes());
  }

  /** Adds a row of the times of revisions. */
  public void addTime(Bytes key, Bytes row) {
    store.putTable(SystemTable.TIME, key, row);
  }

  /** Sets the ancestry and the timeline of a snapshot that is being restored. */
  public void set(Ancestry ancestry, long timeline) {
    AncestryTable.importInto(store, ancestry, timeline);
  }

  /** Sets the users and roles. */
  public void set(AuthState auth) {
    AuthTable.writeAll(store, auth);
  }

  /** The rows of all that; nothing may be added afterwards. */
  public Memtable toMemtable() {
    return store.switchMemtable();
  }
}
