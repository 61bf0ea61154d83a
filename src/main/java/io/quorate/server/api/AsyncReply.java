package io.quorate.server.api;

import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.node.request.EtcdExceptions;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A helper that replies with the result of a {@link CompletionStage}. */
final class AsyncReply {
  private AsyncReply() {}

  /**
   * Sends the result of {@code stage} as {@code encode} encodes it, or the status of its failure.
   */
  static <T> void send(
      CompletionStage<T> stage, UnaryReply reply, Function<T, FramedMessage> encode) {
    stage
        .thenApply(encode)
        .whenComplete(
            (message, failure) -> {
              if (failure == null) {
                reply.ok(message);
              } else {
                reply.fail(EtcdExceptions.of(failure));
              }
            });
  }
}
