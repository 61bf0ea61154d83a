package io.quorate.core.statemachine;

import io.quorate.base.Digest;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.WriteExecution;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.mvcc.WriteTxn;
import java.util.List;
import java.util.function.Supplier;

/** Executes commands for keys and leases without any policy. */
final class BackendApplier implements Applier {
  private final KvStore store;
  private final LeaseTable leases;
  private final EndedLeases ended;
  private final WriteLimits limits;
  private final Digest digest;
  private final Supplier<EntryInProgress> entry;

  /**
   * @param digest takes each pair that is written
   * @param entry the entry at hand, which takes what it changes
   */
  BackendApplier(
      KvStore store,
      LeaseTable leases,
      WriteLimits limits,
      Digest digest,
      Supplier<EntryInProgress> entry) {
    this.store = store;
    this.leases = leases;
    this.ended = new EndedLeases(store, EndedLeases.LEASES_MAX);
    this.limits = limits;
    this.digest = digest;
    this.entry = entry;
  }

  @Override
  public Execution write(KvOp op) {
    WriteTxn txn = store.beginTxn(leases, limits, this::digest);
    WriteExecution write = new WriteExecution(txn, op, entry.get().meter);
    return () -> {
      KvOpResult result = write.proceed();
      if (result == null) {
        return null;
      }
      entry.get().written = txn.end();
      return new CommandResponse.Written(result, write.resultBytes());
    };
  }

  @Override
  public CommandResponse compact(long revision) {
    long previous = store.compacted();
    store.compact(revision);
    ended.compactedAfter(previous);
    entry.get().changes = List.of(new StateChange.Compacted(previous, revision));
    return new CommandResponse.Done(store.revision());
  }

  @Override
  public CommandResponse grant(long id, long ttl) {
    ReplicatedLease lease = leases.grant(id, ttl);
    entry.get().changes = List.of(new StateChange.LeaseGranted(id, lease.ttl()));
    return new CommandResponse.Granted(store.revision(), id, lease.ttl());
  }

  @Override
  public Execution revoke(long id) {
    ReplicatedLease lease = leases.find(id);
    if (lease == null) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    long last = store.revision();
    WriteTxn txn = store.beginTxn(leases, limits, this::digest);
    LeaseRevocation revocation = new LeaseRevocation(store, txn, id, limits.stepBytes());
    return () -> {
      if (!revocation.proceed()) {
        return null;
      }
      entry.get().written = txn.end();
      leases.remove(id);
      ended.add(lease, last);
      entry.get().changes = List.of(new StateChange.LeaseRevoked(id));
      return new CommandResponse.Done(store.revision());
    };
  }

  private void digest(MvccKeyValue kv) {
    digest.add(kv.modRevision());
    digest.add(kv.createRevision());
    digest.add(kv.version());
    digest.add(kv.lease());
    digest.add(kv.key());
    kv.value().addTo(digest);
  }
}
