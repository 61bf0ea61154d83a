package io.quorate.server.api.concurrency;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.RequestContext;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.server.rpc.Rpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * What the lock and election services do on behalf of a client. They keep their queues where etcd's
 * recipes do (client/v3/concurrency), so that clients of both wait together: a contender has one
 * key below the name, which ends in its lease, and the oldest key is first.
 *
 * @param client the call of the client, whose permissions count
 * @param wasDisconnected whether the member has withdrawn during that call
 */
record ContenderCalls(LocalCalls calls, RequestContext client, BooleanSupplier wasDisconnected) {

  /** The time to live of a lease that the server grants, in seconds. */
  private static final long LEASE_SECONDS = 60;

  /** All keys below {@code name}, the oldest first, of which one is read. */
  static RangeRequest.Builder first(ByteString name) {
    return RangeRequest.newBuilder()
        .setKey(name.concat(ByteString.copyFromUtf8("/")))
        .setRangeEnd(name.concat(ByteString.copyFromUtf8("0"))) // The character after the slash.
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(RangeRequest.SortOrder.ASCEND)
        .setLimit(1);
  }

  /** The key of a contender. */
  static ByteString key(ByteString name, long lease) {
    return name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
  }

  /** Whether {@code key} was created at {@code revision}; at 0 if it must not exist. */
  static Compare isCreated(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  static RequestOp get(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  CompletionStage<TxnResponse> txn(TxnRequest.Builder txn) {
    return calls.call(client, Rpc.TXN.path, txn.build(), TxnResponse.parser());
  }

  CompletionStage<RangeResponse> range(RangeRequest.Builder range) {
    return calls.call(client, Rpc.RANGE.path, range.build(), RangeResponse.parser());
  }

  /** Watches from {@code revision} on. */
  LocalCalls.Call watch(
      WatchCreateRequest.Builder watch, long revision, LocalCalls.Receiver receiver) {
    WatchRequest request =
        WatchRequest.newBuilder()
            .setCreateRequest(watch.setStartRevision(revision).setFragment(true))
            .build();
    return calls.open(client, Rpc.WATCH.path, request, receiver);
  }

  /** The lease {@code id}, or a new one if that is 0. */
  CompletionStage<Long> lease(long id) {
    return id != 0
        ? CompletableFuture.completedFuture(id)
        : calls
            .call(
                client,
                Rpc.LEASE_GRANT.path,
                LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build(),
                LeaseGrantResponse.parser())
            .thenApply(LeaseGrantResponse::getID);
  }

  /** The result of {@code stage}, or the text of its failure. As in etcd, the code is UNKNOWN. */
  static <T> CompletionStage<T> reported(CompletionStage<T> stage) {
    return stage.exceptionally(failure -> {
      throw new EtcdException(Code.UNKNOWN, EtcdExceptions.of(failure).text());
    });
  }
}
