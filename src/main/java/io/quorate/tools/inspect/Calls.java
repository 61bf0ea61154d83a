package io.quorate.tools.inspect;

import com.google.protobuf.MessageLite;
import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Blocking calls to a cluster. */
interface Calls {
  /** Returns the response, or throws a {@link ClientException}. */
  <Q extends MessageLite, A extends MessageLite> A call(RpcMethod<Q, A> method, Q request);

  /** The calls of a channel, which ends each of them at its time-out. */
  static Calls on(GrpcChannel channel) {
    return new Calls() {
      @Override
      public <Q extends MessageLite, A extends MessageLite> A call(
          RpcMethod<Q, A> method, Q request) {
        CompletableFuture<A> response = channel.call(method, request, answer -> answer);
        try {
          return response.get();
        } catch (InterruptedException e) {
          response.cancel(false);
          Thread.currentThread().interrupt();
          throw new ClientException.Interrupted();
        } catch (ExecutionException e) {
          if (ClientException.unwrap(e) instanceof ClientException failure) {
            throw failure.withCurrentStack();
          }
          throw new IllegalStateException(e);
        }
      }
    };
  }
}
