package io.quorate.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.proto.etcd.LockRequest;
import io.quorate.proto.etcd.LockResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.UnlockRequest;
import io.quorate.proto.etcd.UnlockResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The Lock service: {@code Mutex} of etcd's client/v3/concurrency on the server's side. */
final class LockService {
  private static final String NAME = "v3lockpb.Lock";

  private final LocalCalls calls;

  LockService(LocalCalls calls) {
    this.calls = calls;
  }

  void addTo(MethodTable.Builder table) {
    table.waitingUnary(NAME, "Lock", this::lock).unary(NAME, "Unlock", this::unlock);
  }

  private void lock(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    LockRequest request = LockRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    ContenderCalls client = new ContenderCalls(calls, context);
    Contender contender = new Contender(client, request.getName());
    reply.onDone(contender::cancel);
    ContenderCalls.reply(
        contender
            .join(request.getLease(), ByteString.EMPTY)
            .thenCompose(contender::awaitTurn)
            .thenCompose(place -> respond(client, place)),
        reply);
  }

  /** Checks that the key is still there, unless it was first at once. */
  private static CompletionStage<LockResponse> respond(
      ContenderCalls client, Contender.Place place) {
    LockResponse.Builder response = LockResponse.newBuilder().setKey(place.key());
    if (place.isFirst()) {
      return CompletableFuture.completedFuture(response.setHeader(place.header()).build());
    }
    return client
        .range(RangeRequest.newBuilder().setKey(place.key()))
        .thenApply(
            own -> {
              if (own.getKvsCount() == 0) {
                throw new EtcdException(Code.UNKNOWN, "mutex: session is expired");
              }
              return response.setHeader(own.getHeader()).build();
            });
  }

  private void unlock(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    UnlockRequest request = UnlockRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    ContenderCalls.reply(
        new ContenderCalls(calls, context)
            .txn(TxnRequest.newBuilder().addSuccess(ContenderCalls.delete(request.getKey())))
            .thenApply(
                response -> UnlockResponse.newBuilder().setHeader(response.getHeader()).build()),
        reply);
  }
}
