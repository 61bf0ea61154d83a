package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.lease.Lessor;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.node.MemberFacts;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.lease.LeasePort;
import io.quorate.node.lease.LeaseTimeToLive;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.ResponseHeader;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The Lease service: proposes grants and revocations to Raft, and asks {@link LeaseActor} for the
 * rest.
 */
public final class LeaseService {
  /** The full name of the service. */
  public static final String NAME = "etcdserverpb.Lease";

  private final ActorRef<LeaseActor.Command> actor;
  private final LeasePort port;
  private final MemberFacts facts;
  private final Authenticator authenticator;
  private final Runnable quota;
  private final StateQuota heap;
  private final LongSupplier random;

  /**
   * The service of one member.
   *
   * @param authenticator knows whom a call acts for
   * @param quota refuses a grant for which there is no room
   * @param random generates 64 random bits, for the ids of leases that clients leave to the server
   */
  LeaseService(
      ActorRef<LeaseActor.Command> actor,
      LeasePort port,
      MemberFacts facts,
      Authenticator authenticator,
      Runnable quota,
      LongSupplier random) {
    this.actor = actor;
    this.port = port;
    this.facts = facts;
    this.authenticator = authenticator;
    this.quota = quota;
    this.heap = HeapGuard.leases(MemoryLimits.LEASES_BYTES, port::count, port::awaitApplied);
    this.random = random;
  }

  /** Adds all methods of the service except LeaseKeepAlive, which is {@link #keepAlive}. */
  public void addUnaryTo(MethodTable.Builder table) {
    table
        .unary(NAME, "LeaseGrant", this::grant)
        .unary(NAME, "LeaseRevoke", this::revoke)
        .unary(NAME, "LeaseTimeToLive", this::timeToLive)
        .unary(NAME, "LeaseLeases", this::leases);
  }

  /** Opens a LeaseKeepAlive stream. */
  public StreamHandler keepAlive(RequestContext context, ResponseStream out) {
    return new LeaseKeepAliveHandler(out, actor, facts, id -> mayRenew(context, id));
  }

  /** Whoever renews a lease keeps its keys alive, and must be allowed to write them. */
  private @Nullable CompletionStage<Void> mayRenew(RequestContext context, long id) {
    if (!authenticator.isOn()) {
      return null;
    }
    AccessCheck access = authenticator.access(context);
    access.auth().checkLoggedIn(access.client());
    return access.isRoot() ? null : port.checkKeys(id, access::writeKey);
  }

  private void grant(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    LeaseGrantRequest request = LeaseGrantRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    quota.run();
    if (request.getTTL() > LeaseLimits.TTL_SECONDS_MAX) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    long id = request.getID() != 0 ? request.getID() : Lessor.randomId(random);
    AuthInfo client = authenticator.client(context);
    StateMachineCommand command = new StateMachineCommand.LeaseGrant(id, request.getTTL());
    AsyncReply.send(
        heap.withRoomFor(1, () -> port.propose(client, command)),
        reply,
        response -> {
          CommandResponse.Granted granted = (CommandResponse.Granted) response;
          return FramedMessage.of(
              LeaseGrantResponse.newBuilder()
                  .setHeader(header(granted.revision()))
                  .setID(granted.id())
                  .setTTL(granted.ttl())
                  .build());
        });
  }

  private void revoke(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    LeaseRevokeRequest request =
        LeaseRevokeRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    AsyncReply.send(
        port.propose(
            authenticator.client(context), new StateMachineCommand.LeaseRevoke(request.getID())),
        reply,
        response ->
            FramedMessage.of(
                LeaseRevokeResponse.newBuilder().setHeader(header(response.revision())).build()));
  }

  private void timeToLive(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    boolean keys = request.getKeys();
    CompletableFuture<LeaseTimeToLive> ttl = new CompletableFuture<>();
    AsyncReply.send(
        ttl,
        reply,
        found -> {
          found.keys().forEach(authenticator.access(context)::readKey);
          return timeToLive(found);
        });
    actor.tell(new LeaseActor.TimeToLive(request.getID(), keys, true, ttl));
  }

  private FramedMessage timeToLive(LeaseTimeToLive ttl) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(header(facts.revision()))
            .setID(ttl.id())
            .setTTL(ttl.remainingSeconds())
            .setGrantedTTL(ttl.grantedSeconds());
    for (Bytes key : ttl.keys()) {
      response.addKeys(UnsafeByteOperations.unsafeWrap(key.unsafeArray()));
    }
    return FramedMessage.of(response.build());
  }

  private void leases(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply) {
    CompletableFuture<List<Long>> ids = new CompletableFuture<>();
    AsyncReply.send(
        ids.thenCompose(leases -> mayList(context, leases)),
        reply,
        leases -> {
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(header(facts.revision()));
          leases.forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
          return FramedMessage.of(response.build());
        });
    actor.tell(new LeaseActor.ListIds(ids));
  }

  /** As in etcd, a client may list leases only if it may read the keys of all of them. */
  private CompletionStage<List<Long>> mayList(RequestContext context, List<Long> leases) {
    if (!authenticator.isOn()) {
      return CompletableFuture.completedStage(leases);
    }
    AccessCheck access = authenticator.access(context);
    access.auth().checkLoggedIn(access.client());
    CompletableFuture<Void> permitted = new CompletableFuture<>();
    readKeys(access, access.isRoot() ? Collections.emptyIterator() : leases.iterator(), permitted);
    return permitted.thenApply(done -> leases);
  }

  /** Checks the keys of one lease at a time, since all of them may be as many as the store has. */
  private void readKeys(
      AccessCheck access, Iterator<Long> leases, CompletableFuture<Void> permitted) {
    if (!leases.hasNext()) {
      permitted.complete(null);
      return;
    }
    port.checkKeys(leases.next(), access::readKey)
        .whenComplete(
            (done, refusal) -> {
              if (refusal == null) {
                readKeys(access, leases, permitted);
              } else {
                permitted.completeExceptionally(refusal);
              }
            });
  }

  private ResponseHeader header(long revision) {
    return ResponseHeaderCodec.message(facts, revision);
  }
}
