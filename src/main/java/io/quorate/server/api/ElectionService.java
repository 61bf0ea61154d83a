package io.quorate.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.proto.etcd.CampaignRequest;
import io.quorate.proto.etcd.CampaignResponse;
import io.quorate.proto.etcd.LeaderKey;
import io.quorate.proto.etcd.LeaderRequest;
import io.quorate.proto.etcd.LeaderResponse;
import io.quorate.proto.etcd.ProclaimRequest;
import io.quorate.proto.etcd.ProclaimResponse;
import io.quorate.proto.etcd.ResignRequest;
import io.quorate.proto.etcd.ResignResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The Election service: {@code Election} of etcd's client/v3/concurrency on the server's side. */
final class ElectionService {
  private static final String NAME = "v3electionpb.Election";

  private final LocalCalls calls;

  ElectionService(LocalCalls calls) {
    this.calls = calls;
  }

  void addTo(MethodTable.Builder table) {
    table
        .waitingUnary(NAME, "Campaign", this::campaign)
        .unary(NAME, "Proclaim", this::proclaim)
        .unary(NAME, "Leader", this::leader)
        .unary(NAME, "Resign", this::resign)
        .serverStream(
            NAME,
            "Observe",
            (context, out) -> new LeaderObserver(new ContenderCalls(calls, context), out));
  }

  private void campaign(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    CampaignRequest request = CampaignRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    ContenderCalls client = new ContenderCalls(calls, context);
    Contender contender = new Contender(client, request.getName());
    reply.onDone(contender::cancel);
    ContenderCalls.reply(
        contender
            .join(request.getLease(), request.getValue())
            .thenCompose(place -> update(client, place, request.getValue()))
            .thenCompose(contender::awaitTurn)
            .thenApply(
                place ->
                    CampaignResponse.newBuilder()
                        .setHeader(place.header())
                        .setLeader(
                            LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(place.key())
                                .setRev(place.revision())
                                .setLease(place.lease()))
                        .build()),
        reply);
  }

  /** Writes the value if the lease had a key with another one. */
  private static CompletionStage<Contender.Place> update(
      ContenderCalls client, Contender.Place place, ByteString value) {
    return place.value() == null || value.equals(place.value())
        ? CompletableFuture.completedFuture(place)
        : proclaim(client, place.key(), place.revision(), place.lease(), value)
            .thenApply(header -> place);
  }

  private static CompletionStage<ResponseHeader> proclaim(
      ContenderCalls client, ByteString key, long revision, long lease, ByteString value) {
    return client
        .txn(
            TxnRequest.newBuilder()
                .addCompare(ContenderCalls.isCreated(key, revision))
                .addSuccess(ContenderCalls.put(key, value, lease)))
        .thenApply(
            response -> {
              if (!response.getSucceeded()) {
                throw failure("election: not leader");
              }
              return response.getHeader();
            });
  }

  private static EtcdException failure(String text) {
    return new EtcdException(Code.UNKNOWN, text);
  }

  private static void checkLeader(boolean isGiven) {
    if (!isGiven) {
      throw failure("\"leader\" field must be provided");
    }
  }

  private void proclaim(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    ProclaimRequest request = ProclaimRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    checkLeader(request.hasLeader());
    LeaderKey leader = request.getLeader();
    ContenderCalls client = new ContenderCalls(calls, context);
    ContenderCalls.reply(
        client
            .lease(leader.getLease())
            .thenCompose(
                lease ->
                    proclaim(client, leader.getKey(), leader.getRev(), lease, request.getValue()))
            .thenApply(header -> ProclaimResponse.newBuilder().setHeader(header).build()),
        reply);
  }

  private void leader(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    LeaderRequest request = LeaderRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    ContenderCalls.reply(
        new ContenderCalls(calls, context)
            .range(ContenderCalls.first(request.getName()))
            .thenApply(
                first -> {
                  if (first.getKvsCount() == 0) {
                    throw failure("election: no leader");
                  }
                  return LeaderResponse.newBuilder()
                      .setHeader(first.getHeader())
                      .setKv(first.getKvs(0))
                      .build();
                }),
        reply);
  }

  private void resign(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    ResignRequest request = ResignRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    checkLeader(request.hasLeader());
    LeaderKey leader = request.getLeader();
    ContenderCalls.reply(
        new ContenderCalls(calls, context)
            .txn(
                TxnRequest.newBuilder()
                    .addCompare(ContenderCalls.isCreated(leader.getKey(), leader.getRev()))
                    .addSuccess(ContenderCalls.delete(leader.getKey())))
            .thenApply(
                response -> ResignResponse.newBuilder().setHeader(response.getHeader()).build()),
        reply);
  }
}
