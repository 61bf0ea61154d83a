package io.quorate.net.grpc.pekko;

import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A method that a generated handler serves. It presents each call to the handler as a request of
 * Pekko HTTP's model, without headers: the transport has dealt with compression and the deadline,
 * and the service reads metadata from its {@link Call}.
 */
final class HandledMethod implements UnaryHandler {
  /** Creates the handler of one call. */
  interface Handlers {
    Function<HttpRequest, CompletionStage<HttpResponse>> of(Call call);
  }

  private final String path;
  private final Handlers handlers;

  // Parsed by the first call, so that a member starts without the parser of URIs.
  private volatile @Nullable HttpRequest emptyRequest;

  HandledMethod(String path, Handlers handlers) {
    this.path = path;
    this.handlers = handlers;
  }

  /** Serves a unary call. */
  @Override
  public void call(RequestContext context, byte[] array, int offset, int length, UnaryReply reply) {
    UnaryCall call = new UnaryCall(context, length, reply);
    handle(call, array, offset, length)
        .whenComplete(
            (response, failure) -> context.guard().execute(() -> call.respond(response, failure)));
  }

  /** Passes one request to the handler of {@code call}, on this thread. */
  CompletionStage<HttpResponse> handle(Call call, byte[] array, int offset, int length) {
    HttpRequest request = emptyRequest;
    if (request == null) {
      request = HttpRequest.POST(path);
      emptyRequest = request;
    }
    try {
      return handlers.of(call).apply(request.withEntity(entity(array, offset, length)));
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** A body with a copy of a message behind its prefix. */
  private static RequestEntity entity(byte[] array, int offset, int length) {
    byte[] framed = new byte[FramedMessage.PREFIX_BYTES + length];
    System.arraycopy(array, offset, framed, FramedMessage.PREFIX_BYTES, length);
    return HttpEntities.create(
        ContentTypes.APPLICATION_GRPC_PROTO,
        ByteString.fromArrayUnsafe(FramedMessage.ofEncoded(framed, framed.length).unsafeArray()));
  }

  /** The message of a unary response; null if it has only a status in its headers. */
  static @Nullable FramedMessage message(HttpResponse response) {
    return response.entity() instanceof HttpEntity.Strict whole && !whole.isKnownEmpty()
        ? FramedMessage.raw(whole.getData().toArrayUnsafe())
        : null;
  }
}
