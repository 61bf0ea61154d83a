package io.quorate.node;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.peer.LinkLimits;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.lease.LeasePort;
import io.quorate.node.lease.LeaseTimeToLive;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link LeasePort} of a {@link Node}. */
final class NodeLeasePort implements LeasePort {
  /** Leaves room on the link to the leader for the member's own requests. */
  private static final int FORWARDED_MAX = LinkLimits.REQUESTS_MAX * 7 / 8;

  private final MemberState state;
  private final RaftRequests requests;
  private final NodeCluster cluster;
  private final NodeRequestHandler self;
  private final Keys keys;
  private final NodeMetrics metrics;
  private final HeapClaim leases;
  private final Semaphore forwarded = new Semaphore(FORWARDED_MAX);
  private volatile int count;

  NodeLeasePort(
      MemberState state,
      RaftRequests requests,
      NodeCluster cluster,
      NodeRequestHandler self,
      Keys keys,
      HeapAccount heap,
      NodeMetrics metrics) {
    this.state = state;
    this.requests = requests;
    this.cluster = cluster;
    this.self = self;
    this.keys = keys;
    this.metrics = metrics;
    this.leases = heap.newHolder().claim(HeapUse.LEASES);
  }

  @Override
  public CompletionStage<CommandResponse> propose(
      @Nullable AuthInfo client, StateMachineCommand command) {
    return requests.propose(client, command);
  }

  @Override
  public CompletionStage<CommandResponse> proposeAsLeader(StateMachineCommand command, long term) {
    return requests.proposeAsLeader(command, term);
  }

  @Override
  public CompletionStage<?> commit(StateMachineCommand command) {
    return requests.commit(command);
  }

  @Override
  public long appliedIndex() {
    return state.summary().appliedIndex();
  }

  @Override
  public CompletionStage<Void> awaitApplied() {
    return requests.readIndex().thenAccept(confirmed -> {});
  }

  @Override
  public boolean leadsAlone() {
    // A member that was just removed may still consider itself leader, but then the sole member is
    // another one.
    List<ClusterMember> members = state.summary().members();
    return state.isLeader() && members.size() == 1 && members.get(0).id() == state.memberId();
  }

  @Override
  public CompletionStage<Boolean> confirmLeadership() {
    return requests.confirmLeader().thenApply(confirmed -> state.isLeader());
  }

  @Override
  public CompletionStage<Long> renewAtLeader(long id) {
    return askLeader(PeerRequest.RENEW, Bytes.ofLong(id), () -> self.renew(id))
        .thenApply(ttl -> ttl.longAt(0));
  }

  @Override
  public void counted(int counted) {
    count = counted;
    leases.set((long) counted * MemoryLimits.LEASE_BYTES);
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public void renewed() {
    metrics.leaseRenewed();
  }

  @Override
  public void expired() {
    metrics.leaseExpired();
  }

  @Override
  public CompletionStage<LeaseTimeToLive> timeToLiveAtLeader(long id, boolean keys) {
    Bytes request = new ByteWriter(Long.BYTES + 1).putLong(id).put(keys).toBytes();
    return askLeader(PeerRequest.TIME_TO_LIVE, request, () -> self.timeToLive(id, keys))
        .thenApply(NodeRequestHandler::leaseView);
  }

  /**
   * Repeats a request to the leader until it is answered or times out.
   *
   * @param here answers it if this member has become the leader meanwhile
   */
  private CompletionStage<Bytes> askLeader(
      PeerRequest kind, Bytes request, Supplier<CompletionStage<Bytes>> here) {
    return cluster.retrying(
        () -> state.isLeader() ? here.get() : forward(kind, request),
        refusal ->
            refusal.code() != EtcdError.Code.NOT_FOUND
                && refusal.code() != EtcdError.Code.RESOURCE_EXHAUSTED);
  }

  private CompletionStage<Bytes> forward(PeerRequest kind, Bytes request) {
    return forwarded.tryAcquire()
        ? cluster.askLeader(kind, request).whenComplete((answer, failure) -> forwarded.release())
        : CompletableFuture.failedFuture(EtcdError.TIMEOUT.exception());
  }

  @Override
  public Keys keys() {
    return keys;
  }
}
