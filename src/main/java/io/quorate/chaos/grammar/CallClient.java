package io.quorate.chaos.grammar;

import com.google.protobuf.Message;
import io.quorate.client.ClientException;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.TlsSettings;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Sends calls to one server as they are, also invalid ones, and waits for the answers. */
public final class CallClient implements AutoCloseable {
  private final GrpcChannel channel;

  /** Connects to {@code endpoint}, as the user {@code login} if there is one. */
  public CallClient(
      String endpoint, Optional<ChannelSettings.Credentials> login, Duration callTimeout) {
    this.channel =
        GrpcChannel.open(
            new ChannelSettings(
                List.of(Endpoint.parse(endpoint)),
                TlsSettings.DEFAULT,
                login,
                new ChannelSettings.Timeouts(callTimeout, callTimeout)));
  }

  /**
   * Sends {@code call}.
   *
   * @throws ClientException if there is no answer: {@code Ambiguous} if the call may have an effect
   */
  public CallResult send(Call call) throws InterruptedException {
    try {
      return answer(call.method(), call.request());
    } catch (ClientException.Refused refused) {
      return new CallResult.Refusal(refused.code(), String.valueOf(refused.getMessage()));
    }
  }

  /** Creates a watcher that stays open; throws a {@link ClientException} if the stream fails. */
  public OpenWatch watch(WatchCreateRequest request) throws InterruptedException {
    return new OpenWatch(channel, request);
  }

  /** Calls any unary method; throws a {@link ClientException} unless it succeeds. */
  public <Q extends Message, A extends Message> A call(RpcMethod<Q, A> method, Q request)
      throws InterruptedException {
    try {
      return channel.call(method, request, response -> response).get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ClientException failure) {
        throw failure;
      }
      throw new IllegalStateException(e);
    }
  }

  /** Reads a snapshot to its end; throws a {@link ClientException} if the stream fails. */
  public void readSnapshot() throws InterruptedException {
    SnapshotRequest request = SnapshotRequest.getDefaultInstance();
    try (var stream = new BlockingStream<>(channel, RpcMethods.SNAPSHOT, request, true)) {
      while (stream.next().isPresent()) {
        // The bytes are of no interest.
      }
    }
  }

  @Override
  public void close() {
    channel.close();
  }

  private CallResult answer(Call.Method method, Message request) throws InterruptedException {
    return switch (method) {
      case RANGE -> unary(RpcMethods.RANGE, (RangeRequest) request);
      case RANGE_STREAM -> rangeStream((RangeRequest) request);
      case PUT -> unary(RpcMethods.PUT, (PutRequest) request);
      case DELETE_RANGE -> unary(RpcMethods.DELETE, (DeleteRangeRequest) request);
      case TXN -> unary(RpcMethods.TXN, (TxnRequest) request);
      case COMPACT -> unary(RpcMethods.COMPACT, (CompactionRequest) request);
      case LEASE_GRANT -> unary(RpcMethods.LEASE_GRANT, (LeaseGrantRequest) request);
      case LEASE_REVOKE -> unary(RpcMethods.LEASE_REVOKE, (LeaseRevokeRequest) request);
      case LEASE_KEEP_ALIVE -> keepAlive((LeaseKeepAliveRequest) request);
      case LEASE_TIME_TO_LIVE ->
          unary(RpcMethods.LEASE_TIME_TO_LIVE, (LeaseTimeToLiveRequest) request);
      case LEASE_LEASES -> unary(RpcMethods.LEASE_LEASES, (LeaseLeasesRequest) request);
      case WATCH -> history((WatchCreateRequest) request);
      case HASH_KV -> unary(RpcMethods.HASH_KV, (HashKVRequest) request);
    };
  }

  private <Q extends Message, A extends Message> CallResult unary(RpcMethod<Q, A> method, Q request)
      throws InterruptedException {
    return new CallResult.Response(call(method, request));
  }

  private CallResult rangeStream(RangeRequest request) throws InterruptedException {
    try (var stream = new BlockingStream<>(channel, RpcMethods.RANGE_STREAM, request, true)) {
      RangeResponse.Builder joined = RangeResponse.newBuilder();
      for (var chunk = stream.next(); chunk.isPresent(); chunk = stream.next()) {
        joined.mergeFrom(chunk.get().getRangeResponse());
      }
      return new CallResult.Response(joined.build());
    }
  }

  private CallResult keepAlive(LeaseKeepAliveRequest request) throws InterruptedException {
    try (var stream = new BlockingStream<>(channel, RpcMethods.LEASE_KEEP_ALIVE, request, false)) {
      return new CallResult.Response(
          stream.next().orElseThrow(() -> new ClientException.Unavailable("the stream has ended")));
    }
  }

  private CallResult history(WatchCreateRequest request) throws InterruptedException {
    try (OpenWatch watch = watch(request)) {
      return watch.catchUp(0);
    }
  }
}
