package io.quorate.embedded;

import static io.quorate.testkit.EtcdClient.MEMBER_REMOVE;
import static io.quorate.testkit.EtcdClient.PUT;
import static io.quorate.testkit.EtcdClient.RANGE;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.base.WaitLimit;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.GrpcCalls;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Reads and writes keys at one endpoint, as any etcd client does. */
public final class Keys implements AutoCloseable {
  private final ManagedChannel channel;

  /** Connects to {@code endpoint}. */
  public Keys(URI endpoint) {
    channel =
        NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort())
            .usePlaintext()
            .build();
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    CompletableFuture<A> result = new CompletableFuture<>();
    ClientCall<Q, A> call =
        channel.newCall(
            method,
            CallOptions.DEFAULT
                .withWaitForReady()
                .withDeadlineAfter(WaitLimit.SECONDS, TimeUnit.SECONDS));
    call.start(
        new ClientCall.Listener<A>() {
          @Override
          public void onMessage(A message) {
            result.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            result.completeExceptionally(status.asRuntimeException(trailers));
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
    try {
      return result.join();
    } catch (CompletionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /** Writes a key; returns the revision. */
  public long put(String key, String value) {
    return call(PUT, GrpcCalls.putRequest(key, value)).getHeader().getRevision();
  }

  /** The value of {@code key}; empty if it does not exist. */
  public List<String> get(String key) {
    return call(RANGE, RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .getKvsList()
        .stream()
        .map(kv -> kv.getValue().toStringUtf8())
        .toList();
  }

  /** The id of the member that responds. */
  public long memberId() {
    return call(RANGE, RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build())
        .getHeader()
        .getMemberId();
  }

  /** Removes a member from the cluster. */
  public void remove(long member) {
    call(MEMBER_REMOVE, MemberRemoveRequest.newBuilder().setID(member).build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
