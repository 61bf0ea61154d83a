package io.quorate.tools.inspect;

import com.google.protobuf.MessageLite;
import io.quorate.client.ClientException;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;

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
        return BlockingClient.await(channel.call(method, request, answer -> answer));
      }
    };
  }
}
