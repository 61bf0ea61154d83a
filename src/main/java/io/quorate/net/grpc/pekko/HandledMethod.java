package io.quorate.net.grpc.pekko;

import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.RunnableGraph;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A method that a generated handler serves. It presents each call to the handler as a request of
 * Pekko HTTP's model, without headers: the transport has dealt with compression and the deadline,
 * and the service reads metadata from its {@link Call}.
 */
final class HandledMethod implements UnaryHandler, StreamMethod {
  /** Creates the handler of one call. */
  interface Handlers {
    Function<HttpRequest, CompletionStage<HttpResponse>> of(Call call);
  }

  private final String path;
  private final boolean streamsRequests;
  private final Handlers handlers;
  private final Materializer materializer;
  private final Attributes attributes;
  private final Executor executor;

  // Parsed by the first call, so that a member starts without the parser of URIs.
  private volatile @Nullable HttpRequest emptyRequest;

  /**
   * @param dispatcher runs the streams of the method
   */
  HandledMethod(
      String path,
      boolean streamsRequests,
      Handlers handlers,
      Materializer materializer,
      String dispatcher) {
    this.path = path;
    this.streamsRequests = streamsRequests;
    this.handlers = handlers;
    this.materializer = materializer;
    this.executor = materializer.system().dispatchers().lookup(dispatcher);
    // A stream fails with the status of its call. The mapper logs what is unexpected.
    this.attributes =
        ActorAttributes.dispatcher(dispatcher)
            .and(
                Attributes.createLogLevels(
                    Attributes.logLevelOff(), Attributes.logLevelOff(), Attributes.logLevelOff()));
  }

  @Override
  public void call(RequestContext context, byte[] array, int offset, int length, UnaryReply reply) {
    UnaryCall call = new UnaryCall(context, length, reply);
    handle(call, entity(array, offset, length)).whenComplete(call::respond);
  }

  @Override
  public StreamHandler open(RequestContext context, ResponseStream out) {
    return new StreamingCall(this, context, out);
  }

  boolean streamsRequests() {
    return streamsRequests;
  }

  /** Passes a call to its handler, on this thread. */
  CompletionStage<HttpResponse> handle(Call call, RequestEntity entity) {
    HttpRequest request = emptyRequest;
    if (request == null) {
      request = HttpRequest.POST(path);
      emptyRequest = request;
    }
    try {
      return handlers.of(call).apply(request.withEntity(entity));
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Where to materialize streams, so that a burst of calls does not delay other connections. */
  Executor executor() {
    return executor;
  }

  /** Materializes the stream of a call. */
  void run(RunnableGraph<?> stream) {
    stream.addAttributes(attributes).run(materializer);
  }

  /** The body of a request with one message. */
  static RequestEntity entity(byte[] array, int offset, int length) {
    return HttpEntities.create(ContentTypes.APPLICATION_GRPC_PROTO, frame(array, offset, length));
  }

  /** The body of a streamed request. Nothing reads its length; chunks would add four stages. */
  static RequestEntity entity(Source<ByteString, ?> frames) {
    return HttpEntities.create(ContentTypes.APPLICATION_GRPC_PROTO, Long.MAX_VALUE, frames);
  }

  /** A copy of a message behind its prefix. */
  static ByteString frame(byte[] array, int offset, int length) {
    byte[] framed = new byte[FramedMessage.PREFIX_BYTES + length];
    System.arraycopy(array, offset, framed, FramedMessage.PREFIX_BYTES, length);
    return ByteString.fromArrayUnsafe(FramedMessage.ofEncoded(framed, framed.length).unsafeArray());
  }
}
