package io.quorate.net.grpc.pekko;

import grpc.reflection.v1alpha.reflection.ServerReflection;
import grpc.reflection.v1alpha.reflection.ServerReflectionHandler;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.grpc.ServiceDescription;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/**
 * Server reflection, with which clients such as grpcurl need no proto files. It uses Pekko gRPC's
 * handler through the Scala API, since the Java API takes no exception mapper and would log each
 * malformed request as an error. Its classes are loaded by the first call.
 */
public final class Reflection {
  /** Both versions of the service have the same messages. */
  private static final List<String> NAMES =
      List.of("grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection");

  private static final String METHOD = "ServerReflectionInfo";

  private final List<ServiceDescription> services;
  private final ClassicActorSystemProvider system;
  private @Nullable ServerReflection implementation;

  /** The reflection of {@code services}. */
  public Reflection(List<ServiceDescription> services, ClassicActorSystemProvider system) {
    this.services = services;
    this.system = system;
  }

  /** Adds the method of both versions. */
  public void addTo(MethodTable.Builder table) {
    for (String name : NAMES) {
      HandledMethod method =
          new HandledMethod(
              "/" + name + "/" + METHOD,
              call -> request -> answer(name, call, (HttpRequest) request));
      table.bidiStream(name, METHOD, (context, out) -> open(method, context, out));
    }
  }

  /** The requests of a call are answered one at a time, so it has at most one stream. */
  private static StreamHandler open(
      HandledMethod method, RequestContext context, ResponseStream out) {
    return BidiStreamCall.open(method, context, out, ServerStreamCall.STATE_BYTES, 1);
  }

  /**
   * Streams one request through the handler, and returns the response as that of a unary call. That
   * happens on the dispatcher, so that a burst of requests does not delay other connections.
   */
  private CompletionStage<HttpResponse> answer(String name, Call call, HttpRequest request) {
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(each -> handle(name, call, each), system.classicSystem().dispatcher())
        .thenCompose(this::firstMessage);
  }

  private CompletionStage<HttpResponse> firstMessage(HttpResponse response) {
    if (!(response.entity() instanceof HttpEntity.Chunked chunks)) {
      return CompletableFuture.completedFuture(response);
    }
    return chunks
        .getChunks()
        .toMat(Sink.head(), Keep.right())
        .addAttributes(ServerStreamCall.NO_LOG)
        .run(system)
        .thenApply(Reflection::unary);
  }

  private static HttpResponse unary(HttpEntity.ChunkStreamPart first) {
    return HttpResponse.create()
        .addHeaders(first.getTrailerHeaders())
        .withEntity(ContentTypes.APPLICATION_GRPC_PROTO, first.data());
  }

  private CompletionStage<HttpResponse> handle(String name, Call call, HttpRequest request) {
    var mapper =
        org.apache.pekko.grpc.javadsl.package$.MODULE$.scalaAnonymousPartialFunction(
            Statuses.mapper(call, false));
    CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    ServerReflectionHandler.partial(implementation(), name, mapper, system)
        .apply(request)
        .onComplete(
            result -> result.fold(response::completeExceptionally, response::complete),
            system.classicSystem().dispatcher());
    return response;
  }

  private synchronized ServerReflection implementation() {
    if (implementation == null) {
      implementation = new ReflectionAnswers(services);
    }
    return implementation;
  }
}
