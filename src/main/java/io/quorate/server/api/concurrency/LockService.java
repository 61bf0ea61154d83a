package io.quorate.server.api.concurrency;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.Availability;
import io.quorate.proto.etcd.Lock;
import io.quorate.proto.etcd.LockHandlerFactory;
import io.quorate.proto.etcd.LockRequest;
import io.quorate.proto.etcd.LockResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.UnlockRequest;
import io.quorate.proto.etcd.UnlockResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The Lock service: {@code Mutex} of etcd's client/v3/concurrency on the server's side. */
public final class LockService implements Lock {
  private final ContenderCalls client;
  private final Call call;

  private LockService(LocalCalls calls, Availability member, Call call) {
    this.client = new ContenderCalls(calls, call.context(), member.trackWithdrawal());
    this.call = call;
  }

  /** The service, which makes {@code calls} on behalf of its clients. */
  public static GrpcService<Lock> of(LocalCalls calls, Availability member) {
    return new GrpcService<Lock>(
            Lock.description,
            LockHandlerFactory::partial,
            call -> new LockService(calls, member, call))
        .waitingIn("Lock");
  }

  @Override
  public CompletionStage<LockResponse> lock(LockRequest request) {
    return Contender.run(
        call,
        client,
        request.getName(),
        contender ->
            contender
                .join(request.getLease(), ByteString.EMPTY)
                .thenCompose(contender::awaitTurn)
                .thenCompose(this::respond));
  }

  /** Checks that the key is still there, unless it was first at once. */
  private CompletionStage<LockResponse> respond(Contender.Place place) {
    LockResponse.Builder response = LockResponse.newBuilder().setKey(place.key());
    if (place.isFirst()) {
      return CompletableFuture.completedFuture(response.setHeader(place.header()).build());
    }
    return client
        .range(RangeRequest.newBuilder().setKey(place.key()))
        .thenApply(own -> {
          if (own.getKvsCount() == 0) {
            throw new EtcdException(Code.UNKNOWN, "mutex: session is expired");
          }
          return response.setHeader(own.getHeader()).build();
        });
  }

  @Override
  public CompletionStage<UnlockResponse> unlock(UnlockRequest request) {
    return ContenderCalls.reported(
        client
            .txn(TxnRequest.newBuilder().addSuccess(ContenderCalls.delete(request.getKey())))
            .thenApply(
                response -> UnlockResponse.newBuilder().setHeader(response.getHeader()).build()));
  }
}
