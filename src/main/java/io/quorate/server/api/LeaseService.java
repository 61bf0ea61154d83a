package io.quorate.server.api;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.MigrationLease;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.QuotaCost;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.MemberFacts;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.lease.LeasePort;
import io.quorate.node.lease.LeaseTimeToLive;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.threads.Failures;
import io.quorate.proto.etcd.Lease;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseHandlerFactory;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.own.Renewal;
import io.quorate.proto.own.RenewalHandlerFactory;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.common.QuotaGuard;
import io.quorate.server.api.common.ResponseHeaderCodec;
import io.quorate.server.api.common.StateQuota;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The Lease service: proposes grants and revocations to Raft, and asks {@link LeaseActor} for the
 * rest.
 */
final class LeaseService implements Lease, Renewal {
  /**
   * What all calls of a member share.
   *
   * @param quota refuses a grant for which there is no room
   * @param ids those of the leases whose clients leave the choice to the server
   * @param keyChecks admits the checks of renewals, if their leases have many keys
   * @param keyLists admits the listing of keys and of leases, which no renewal waits for
   */
  record Shared(
      ActorRef<LeaseActor.Command> actor,
      LeasePort port,
      MemberFacts facts,
      Authenticator authenticator,
      QuotaGuard quota,
      LeaseIds ids,
      CallQueue keyChecks,
      CallQueue keyLists) {}

  /** The heap that a lease takes while it is listed: its id, and its part of the message. */
  private static final int LISTED_BYTES = 80;

  /** How many chosen ids a grant tries. Together, their steps pass a billion ids. */
  private static final int CHOSEN_IDS_MAX = 16;

  private final Shared shared;
  private final LeasePort port;
  private final Authenticator authenticator;
  private final StateQuota heap;
  private final Call call;
  private final RequestContext context;

  private LeaseService(Shared shared, StateQuota heap, Call call) {
    this.shared = shared;
    this.port = shared.port();
    this.authenticator = shared.authenticator();
    this.heap = heap;
    this.call = call;
    this.context = call.context();
  }

  /** The service of one member, whose {@code heap} limits the number of leases. */
  static GrpcService<Lease> of(Shared shared, StateQuota heap) {
    return new GrpcService<Lease>(
            Lease.description,
            LeaseHandlerFactory::partial,
            call -> new LeaseService(shared, heap, call))
        .answeringEach(
            new GrpcService<Renewal>(
                Renewal.description,
                RenewalHandlerFactory::partial,
                call -> new LeaseService(shared, heap, call)));
  }

  @Override
  public CompletionStage<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
    return shared.quota().withRoomFor(QuotaCost.LEASE_BYTES, () -> grant(request));
  }

  private CompletionStage<LeaseGrantResponse> grant(LeaseGrantRequest request) {
    if (request.getTTL() > LeaseLimits.TTL_SECONDS_MAX) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    return request.getID() != 0
        ? grant(request.getID(), request.getTTL())
        : grantChosen(request.getTTL(), 0);
  }

  /** A client, or another member, may have taken the next id. */
  private CompletionStage<LeaseGrantResponse> grantChosen(long ttl, int taken) {
    return grant(shared.ids().next(taken), ttl)
        .exceptionallyCompose(failure ->
            exists(failure) && taken + 1 < CHOSEN_IDS_MAX
                ? grantChosen(ttl, taken + 1)
                : CompletableFuture.failedStage(failure));
  }

  private static boolean exists(Throwable failure) {
    return Failures.unwrap(failure) instanceof EtcdException refusal
        && refusal.text().equals(EtcdError.LEASE_EXIST.text());
  }

  private CompletionStage<LeaseGrantResponse> grant(long id, long ttl) {
    checkReserved(id);
    AuthInfo client = authenticator.client(context);
    StateMachineCommand command = new StateMachineCommand.LeaseGrant(id, ttl);
    return heap.withRoomFor(1, () -> port.propose(client, command))
        .thenApply(CommandResponse.Granted.class::cast)
        .thenApply(granted ->
            LeaseGrantResponse.newBuilder()
                .setHeader(header(granted.revision()))
                .setID(granted.id())
                .setTTL(granted.ttl())
                .build());
  }

  private void checkReserved(long id) {
    if (id == MigrationLease.ID
        && authenticator.isOn()
        && !authenticator.access(context).isRoot()) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
  }

  @Override
  public CompletionStage<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
    checkReserved(request.getID());
    return port.propose(
            authenticator.client(context), new StateMachineCommand.LeaseRevoke(request.getID()))
        .thenApply(revoked ->
            LeaseRevokeResponse.newBuilder().setHeader(header(revoked.revision())).build());
  }

  /**
   * As in etcd, the responses have the order of the requests. The client port has the same effect
   * by calling {@link #renew} without a stream.
   */
  @Override
  public Source<LeaseKeepAliveResponse, NotUsed> leaseKeepAlive(
      Source<LeaseKeepAliveRequest, NotUsed> requests) {
    return requests.mapAsync(1, this::renew);
  }

  @Override
  public CompletionStage<LeaseKeepAliveResponse> renew(LeaseKeepAliveRequest request) {
    return mayRenew(request.getID()).thenCompose(permitted -> renewPermitted(request.getID()));
  }

  /** A renewal keeps the keys of the lease alive, so it needs the permission to write them. */
  private CompletionStage<Void> mayRenew(long id) {
    if (authenticator.isOn()) {
      AccessCheck access = authenticator.access(context);
      access.auth().checkLoggedIn(access.client());
      if (!access.isRoot()) {
        checkReserved(id);
        return checkKeys(id, access::writeKey);
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> checkKeys(long id, Consumer<Bytes> check) {
    return port.keys()
        .checkIfFew(id, check)
        .thenCompose(isChecked ->
            isChecked
                ? CompletableFuture.completedFuture(null)
                : shared.keyChecks().take(call, () -> port.keys().check(List.of(id), check)));
  }

  private CompletionStage<LeaseKeepAliveResponse> renewPermitted(long id) {
    // Read before the renewal: if a later revision ends the lease, the response must not claim that
    // the lease was renewed at that revision.
    long revision = shared.facts().revision();
    return LeaseActor.renew(shared.actor(), id, true)
        .thenApply(ttl ->
            LeaseKeepAliveResponse.newBuilder()
                .setHeader(header(revision))
                .setID(id)
                .setTTL(ttl)
                .build());
  }

  @Override
  public CompletionStage<LeaseTimeToLiveResponse> leaseTimeToLive(LeaseTimeToLiveRequest request) {
    Supplier<CompletionStage<LeaseTimeToLive>> ask =
        () -> LeaseActor.timeToLive(shared.actor(), request.getID(), request.getKeys(), true);
    return (request.getKeys() ? shared.keyLists().take(call, ask) : ask.get())
        .thenApply(found -> {
          found.keys().forEach(authenticator.access(context)::readKey);
          return message(found);
        });
  }

  private LeaseTimeToLiveResponse message(LeaseTimeToLive ttl) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(header(shared.facts().revision()))
            .setID(ttl.id())
            .setTTL(ttl.remainingSeconds())
            .setGrantedTTL(ttl.grantedSeconds());
    for (Bytes key : ttl.keys()) {
      response.addKeys(UnsafeByteOperations.unsafeWrap(key.unsafeArray()));
    }
    return response.build();
  }

  @Override
  public CompletionStage<LeaseLeasesResponse> leaseLeases(LeaseLeasesRequest request) {
    HeapClaim listed = context.holder().claim(HeapUse.RESPONSES);
    listed.reserve((long) port.count() * LISTED_BYTES);
    CompletableFuture<List<Long>> ids = new CompletableFuture<>();
    shared.actor().tell(new LeaseActor.ListIds(ids));
    return ids.thenCompose(this::mayList)
        .thenApply(leases -> {
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(header(shared.facts().revision()));
          leases.forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
          return response.build();
        })
        .whenComplete((response, failure) -> listed.close());
  }

  /** As in etcd, a client may list leases only if it may read the keys of all of them. */
  private CompletionStage<List<Long>> mayList(List<Long> leases) {
    if (!authenticator.isOn()) {
      return CompletableFuture.completedStage(leases);
    }
    AccessCheck access = authenticator.access(context);
    access.auth().checkLoggedIn(access.client());
    return access.isRoot()
        ? CompletableFuture.completedStage(leases)
        : shared
            .keyLists()
            .take(call, () -> port.keys().check(leases, access::readKey))
            .thenApply(_ -> leases);
  }

  private ResponseHeader header(long revision) {
    return ResponseHeaderCodec.message(shared.facts(), revision);
  }
}
