package io.quorate.node;

import io.quorate.base.Ancestry;
import io.quorate.base.ClusterFormat;
import io.quorate.core.mvcc.WrittenRevision;
import io.quorate.core.statemachine.StateChange;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.node.apply.ChangeListener;
import io.quorate.node.integrity.AppliedDigests;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.store.HashCache;
import io.quorate.node.watch.WatchFeed;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.log.FieldLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * Passes what entries changed to the other parts of the member: watches, leases, users, hashes,
 * digests and metrics.
 */
record ChangeFanout(
    WatchFeed watches,
    ActorRef<LeaseActor.Command> leases,
    AuthChangeListener auth,
    HashCache hashes,
    AppliedDigests digests,
    NodeMetrics metrics,
    ProposalObserver observer,
    HeapClaim memtables,
    Consumer<ClusterFormat> raiseFormat)
    implements ChangeListener {
  private static final Logger LOG = FieldLogger.of(ChangeFanout.class);

  @Override
  public boolean wantsPrevious() {
    return watches.wantsPrevious();
  }

  @Override
  public void applied(List<StateMachine.Applied> results) {
    List<WrittenRevision> revisions = new ArrayList<>(results.size());
    for (StateMachine.Applied result : results) {
      digests.add(result.index(), result.digest());
      for (StateChange change : result.changes()) {
        if (change instanceof StateChange.Forked) {
          // Watches must hear of revisions in their order.
          flush(revisions);
          revisions = new ArrayList<>();
        }
        tell(change);
      }
      if (result.written().rows() > 0) {
        revisions.add(result.written());
      }
    }
    auth.batchApplied();
    flush(revisions);
  }

  private void flush(List<WrittenRevision> revisions) {
    if (!revisions.isEmpty()) {
      watches.written(revisions);
    }
  }

  private void tell(StateChange change) {
    switch (change) {
      case StateChange.LeaseGranted granted ->
          leases.tell(new LeaseActor.Granted(granted.id(), granted.ttl()));
      case StateChange.LeaseRevoked revoked -> leases.tell(new LeaseActor.Revoked(revoked.id()));
      case StateChange.LeaseCheckpointed checkpointed ->
          leases.tell(new LeaseActor.Checkpointed(checkpointed.id(), checkpointed.remainingTtl()));
      case StateChange.Compacted compacted -> {
        hashes.compactionStarted(compacted.revision());
        watches.compacted(compacted.revision());
      }
      case StateChange.Forked forked -> forked(forked.fork());
      case StateChange.AuthChanged changed -> auth.changed(changed);
      case StateChange.LoggedIn login -> auth.loggedIn(login);
    }
  }

  private void forked(Ancestry.Fork fork) {
    // The entry may have come from another member.
    raiseFormat.accept(ClusterFormat.FORKS);
    LOG.atInfo()
        .addKeyValue("timeline", Long.toHexString(fork.timeline()))
        .addKeyValue("parent", Long.toHexString(fork.parent()))
        .addKeyValue("revision", fork.revision())
        .addKeyValue("first-revision", fork.firstRevision())
        .log("began a new timeline");
    if (fork.skips()) {
      watches.restored(fork.firstRevision(), fork.firstRevision());
      if (fork.firstRevision() != Ancestry.firstRevisionAt(fork.time())) {
        LOG.atWarn()
            .addKeyValue("skipped-revisions", fork.bump())
            .log("the revision is ahead of the clock; skipped a fixed number of revisions");
      }
    }
  }

  @Override
  public void published(List<StateMachine.Applied> results, long nanos) {
    metrics.applied(results, nanos);
    observer.applied(results);
  }

  @Override
  public void restored(long revision, long compacted) {
    watches.restored(revision, compacted);
    auth.restored();
  }

  @Override
  public void memtablesChanged(long bytes) {
    memtables.set(bytes);
  }
}
