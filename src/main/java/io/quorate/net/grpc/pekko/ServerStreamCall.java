package io.quorate.net.grpc.pekko;

import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Materializer;

/** A call with one request, whose responses a generated handler produces as one Pekko stream. */
final class ServerStreamCall extends StreamingCall {
  /** The heap memory of a materialized stream, rounded up. */
  static final int STATE_BYTES = 8 * 1024;

  /** A stream fails with the status of its call. The mapper logs what is unexpected. */
  static final Attributes NO_LOG =
      Attributes.createLogLevels(
          Attributes.logLevelOff(), Attributes.logLevelOff(), Attributes.logLevelOff());

  private final Materializer materializer;
  private final MessageDispatcher dispatcher;
  private volatile int requestBytes;

  /**
   * @param dispatcher materializes and runs the stream, so that a burst of calls does not delay
   *     other connections
   */
  ServerStreamCall(
      HandledMethod method,
      Materializer materializer,
      MessageDispatcher dispatcher,
      RequestContext context,
      ResponseStream out) {
    super(method, context, out);
    this.materializer = materializer;
    this.dispatcher = dispatcher;
  }

  @Override
  public void onMessage(byte[] message) {
    requestBytes = message.length;
    HeapClaim state = context().claim(HeapUse.CONNECTIONS);
    if (!state.tryAdd(STATE_BYTES + Heap.sizeOf(message.length))) {
      state.close();
      state.countRefusal();
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
    Runnable onStopped =
        () -> {
          state.close();
          onCancel();
        };
    handle(message)
        .thenAcceptAsync(response -> send(response, onStopped), dispatcher)
        .exceptionally(failure -> {
          // A member that stops may have ended its streams before this one could begin.
          fail(materializer.isShutdown() ? EtcdError.STOPPED.exception() : failure);
          onStopped.run();
          return null;
        });
  }

  private void send(HttpResponse response, Runnable onStopped) {
    if (response.entity() instanceof HttpEntity.Chunked chunks) {
      chunks
          .getChunks()
          .to(new ResponseSink(this, onStopped))
          .addAttributes(ActorAttributes.dispatcher(dispatcher.id()).and(NO_LOG))
          .run(materializer);
    } else {
      close(Statuses.of(response.getHeaders()));
      onStopped.run();
    }
  }

  @Override
  public void onHalfClose() {}

  @Override
  public int requestBytes() {
    return requestBytes;
  }
}
