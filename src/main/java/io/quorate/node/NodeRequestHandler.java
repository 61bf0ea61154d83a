package io.quorate.node;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.net.peer.LinkLimits;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.integrity.CorruptionChecker;
import io.quorate.node.integrity.HistoryCheck;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.lease.LeaseTimeToLive;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.members.VersionMonitor;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.files.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers the requests of other members. Any thread. */
record NodeRequestHandler(
    NodeSettings settings,
    MemberState state,
    MemberThreads threads,
    RaftRequests requests,
    NodeCluster cluster,
    CorruptionChecker corruptionChecker,
    HistoryCheck history,
    DiskSpace diskSpace,
    ActorRef<LeaseActor.Command> leases)
    implements PeerRequest.Handler {

  @Override
  public CompletionStage<Bytes> answer(long from, int code, Bytes request) {
    CompletionStage<Bytes> answer;
    try {
      answer =
          switch (CodedEnum.ofCode(PeerRequest.values(), code)) {
            case MEMBERS -> CompletableFuture.completedFuture(members(request));
            case CONFIRMED_MEMBERS ->
                requests.readIndex().thenApply(confirmed -> members(Bytes.EMPTY));
            case RENEW -> renew(request.longAt(0));
            case TIME_TO_LIVE -> timeToLive(request.longAt(0), request.at(Long.BYTES) != 0);
            case PROMOTE -> cluster.changes().promoteAsLeader(request);
            case WIPED_DISK_CHECK -> cluster.wipedDiskCheck().answer(request.longAt(0));
            case DIGEST -> corruptionChecker.answerDigest(request.longAt(0));
            case QUARANTINE -> corruptionChecker.answerQuarantine(request);
            case REPAIR -> corruptionChecker.answerRepair(request.longAt(0));
            case SCRUB -> corruptionChecker.answerScrub(request);
            case SOUNDNESS -> corruptionChecker.answerSoundness();
            case HISTORY -> history.answer(request);
            case PARTIAL_SNAPSHOT -> cluster.partialSnapshot(request);
            case FLEET_PORT -> CompletableFuture.completedFuture(fleetPort());
            case REPLACE -> cluster.changes().replace(request, from != 0);
            case READMIT ->
                cluster
                    .wipedDiskCheck()
                    .readmit(request.longAt(0))
                    .thenApply(safe -> members(Bytes.EMPTY));
            case JOIN -> cluster.changes().join(request, from != 0);
            case VERSION -> CompletableFuture.completedFuture(VersionMonitor.answer());
            case FORMAT -> CompletableFuture.completedFuture(cluster.capabilities().answer());
            case OFFER -> offered(from, request);
            case READ_REPLICA -> CompletableFuture.completedFuture(readReplica());
            case DISK_ROOM -> CompletableFuture.completedFuture(diskRoom());
            case TAKEOVER, TAKEOVER_CHUNK -> CompletableFuture.completedFuture(Bytes.EMPTY);
            case SERVING ->
                isDisabled()
                    ? CompletableFuture.failedFuture(EtcdError.UNHEALTHY.exception())
                    : requests.probe().thenApply(confirmed -> Bytes.EMPTY);
          };
    } catch (RuntimeException e) {
      answer = CompletableFuture.failedFuture(e);
    }
    // A request that cannot be answered now must not stay open for ever.
    return threads
        .withTimeout(answer.toCompletableFuture(), settings.requestTimeout())
        .handle(PeerRequest::wrap);
  }

  private CompletionStage<Bytes> offered(long from, Bytes request) {
    requests.offered(from, LeaderPriority.Offer.decode(request));
    return CompletableFuture.completedFuture(Bytes.EMPTY);
  }

  /** Whether this member waits for disk space or for a repair. */
  boolean isDisabled() {
    return diskSpace.isWriteWaiting() || corruptionChecker.isQuarantined();
  }

  private Bytes readReplica() {
    return new ByteWriter(1).put(settings.membership().readReplica()).toBytes();
  }

  private Bytes diskRoom() {
    return new ByteWriter(1).put(diskSpace.hasRoom()).toBytes();
  }

  private Bytes fleetPort() {
    return new ByteWriter(4).putVarLong(cluster.fleetPort()).toBytes();
  }

  private Bytes members(Bytes request) {
    if (!request.isEmpty()) {
      cluster.heardFrom(ClusterMembers.decode(request));
    }
    return ClusterMembers.of(state).encode();
  }

  /** Renews a lease if this member leads. */
  CompletionStage<Bytes> renew(long id) {
    return LeaseActor.renew(leases, id, false).thenApply(Bytes::ofLong);
  }

  /** The TTL of a lease, if this member leads. */
  CompletionStage<Bytes> timeToLive(long id, boolean keys) {
    return LeaseActor.timeToLive(leases, id, keys, false).thenApply(NodeRequestHandler::encode);
  }

  private static Bytes encode(LeaseTimeToLive view) {
    ByteWriter out = new ByteWriter(64).putLong(view.id()).putLong(view.grantedSeconds());
    out.putLong(view.remainingSeconds()).putVarLong(view.keys().size());
    view.keys().forEach(out::putBytes);
    Bytes encoded = out.toBytes();
    if (encoded.size() >= LinkLimits.REQUEST_BYTES_MAX) {
      throw new EtcdException(
          EtcdError.Code.RESOURCE_EXHAUSTED,
          "etcdserver: the keys of the lease exceed what the leader can forward: omit the"
              + " keys, or send the request to the leader");
    }
    return encoded;
  }

  /** Decodes the TTL of a lease from the response of another member. */
  static LeaseTimeToLive leaseView(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long id = in.getLong();
    long granted = in.getLong();
    long remaining = in.getLong();
    List<Bytes> keys = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      keys.add(in.getBytes());
    }
    return new LeaseTimeToLive(id, granted, remaining, keys);
  }
}
