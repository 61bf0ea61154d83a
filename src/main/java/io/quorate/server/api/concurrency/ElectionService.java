package io.quorate.server.api.concurrency;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.Availability;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.CampaignRequest;
import io.quorate.proto.etcd.CampaignResponse;
import io.quorate.proto.etcd.Election;
import io.quorate.proto.etcd.ElectionHandlerFactory;
import io.quorate.proto.etcd.LeaderKey;
import io.quorate.proto.etcd.LeaderRequest;
import io.quorate.proto.etcd.LeaderResponse;
import io.quorate.proto.etcd.ProclaimRequest;
import io.quorate.proto.etcd.ProclaimResponse;
import io.quorate.proto.etcd.ResignRequest;
import io.quorate.proto.etcd.ResignResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** The Election service: {@code Election} of etcd's client/v3/concurrency on the server's side. */
public final class ElectionService implements Election {
  private final ContenderCalls client;

  private final Call call;

  private ElectionService(LocalCalls calls, Availability member, Call call) {
    this.client = new ContenderCalls(calls, call.context(), member.trackWithdrawal());

    this.call = call;
  }

  /** The service, which makes {@code calls} on behalf of its clients. */
  public static GrpcService<Election> of(LocalCalls calls, Availability member) {
    return new GrpcService<Election>(
            Election.description,
            ElectionHandlerFactory::partial,
            call -> new ElectionService(calls, member, call))
        .waitingIn("Campaign");
  }

  @Override
  public Source<LeaderResponse, NotUsed> observe(LeaderRequest request) {
    HeapClaim state = Contender.claim(call);
    LeaderObserver observer =
        new LeaderObserver(
            client, request.getName(), call.context().holder().claim(HeapUse.RESPONSES));
    call.onDone(() -> {
      observer.close();
      state.close();
    });
    return observer.start();
  }

  @Override
  public CompletionStage<CampaignResponse> campaign(CampaignRequest request) {
    return Contender.run(
        call, client, request.getName(), contender -> campaign(contender, request));
  }

  private CompletionStage<CampaignResponse> campaign(Contender contender, CampaignRequest request) {
    return contender
        .join(request.getLease(), request.getValue())
        .thenCompose(place -> update(place, request.getValue()))
        .thenCompose(contender::awaitTurn)
        .thenApply(place ->
            CampaignResponse.newBuilder()
                .setHeader(place.header())
                .setLeader(
                    LeaderKey.newBuilder()
                        .setName(request.getName())
                        .setKey(place.key())
                        .setRev(place.revision())
                        .setLease(place.lease()))
                .build());
  }

  /** Writes the value if the lease had a key with another one. */
  private CompletionStage<Contender.Place> update(Contender.Place place, ByteString value) {
    return place.hasOtherValue()
        ? proclaim(place.key(), place.revision(), place.lease(), value).thenApply(header -> place)
        : CompletableFuture.completedFuture(place);
  }

  private CompletionStage<ResponseHeader> proclaim(
      ByteString key, long revision, long lease, ByteString value) {
    return client
        .txn(
            TxnRequest.newBuilder()
                .addCompare(ContenderCalls.isCreated(key, revision))
                .addSuccess(ContenderCalls.put(key, value, lease)))
        .thenApply(response -> {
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

  @Override
  public CompletionStage<ProclaimResponse> proclaim(ProclaimRequest request) {
    checkLeader(request.hasLeader());
    LeaderKey leader = request.getLeader();
    return ContenderCalls.reported(
        client
            .lease(leader.getLease())
            .thenCompose(
                lease -> proclaim(leader.getKey(), leader.getRev(), lease, request.getValue()))
            .thenApply(header -> ProclaimResponse.newBuilder().setHeader(header).build()));
  }

  @Override
  public CompletionStage<LeaderResponse> leader(LeaderRequest request) {
    return ContenderCalls.reported(
        client
            .range(ContenderCalls.first(request.getName()))
            .thenApply(first -> {
              if (first.getKvsCount() == 0) {
                throw failure("election: no leader");
              }
              return LeaderResponse.newBuilder()
                  .setHeader(first.getHeader())
                  .setKv(first.getKvs(0))
                  .build();
            }));
  }

  @Override
  public CompletionStage<ResignResponse> resign(ResignRequest request) {
    checkLeader(request.hasLeader());
    LeaderKey leader = request.getLeader();
    return ContenderCalls.reported(
        client
            .txn(
                TxnRequest.newBuilder()
                    .addCompare(ContenderCalls.isCreated(leader.getKey(), leader.getRev()))
                    .addSuccess(ContenderCalls.delete(leader.getKey())))
            .thenApply(
                response -> ResignResponse.newBuilder().setHeader(response.getHeader()).build()));
  }
}
