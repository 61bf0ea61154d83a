package io.quorate.tools.inspect;

import com.google.protobuf.MessageLite;
import io.quorate.client.ClientException;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import java.util.concurrent.CompletableFuture;

/** Blocking calls to a cluster. */
interface Calls {
  /** Returns the response, or throws a {@link ClientException}. */
  <Q extends MessageLite, A extends MessageLite> A call(RpcMethod<Q, A> method, Q request);

  /** The same, but a channel does not block. */
  default <Q extends MessageLite, A extends MessageLite> CompletableFuture<A> begin(
      RpcMethod<Q, A> method, Q request) {
    return CompletableFuture.completedFuture(call(method, request));
  }

  /** The calls of a channel, which ends each of them at its time-out. */
  static Calls on(GrpcChannel channel) {
    return new Calls() {
      @Override
      public <Q extends MessageLite, A extends MessageLite> A call(
          RpcMethod<Q, A> method, Q request) {
        return BlockingClient.await(begin(method, request));
      }

      @Override
      public <Q extends MessageLite, A extends MessageLite> CompletableFuture<A> begin(
          RpcMethod<Q, A> method, Q request) {
        return channel.call(method, request, answer -> answer);
      }
    };
  }
}
