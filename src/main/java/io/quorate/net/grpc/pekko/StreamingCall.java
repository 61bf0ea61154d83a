package io.quorate.net.grpc.pekko;

import io.quorate.base.EtcdException;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** What the calls with a stream of responses share: the request handler and the end. */
abstract sealed class StreamingCall implements Call, StreamHandler
    permits BidiStreamCall, ServerStreamCall {
  final ResponseStream out;
  private final HandledMethod method;
  private final RequestContext context;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private volatile Runnable onEncoded = () -> {};

  StreamingCall(HandledMethod method, RequestContext context, ResponseStream out) {
    this.method = method;
    this.context = context;
    this.out = out;
  }

  /** Passes one request to the handler. */
  final CompletionStage<HttpResponse> handle(byte[] request) {
    return method.handle(this, request, 0, request.length);
  }

  /** Passes an encoded response to the transport; see {@link ResponseStream#offer}. */
  final boolean offer(FramedMessage response) {
    onEncoded.run();
    return out.offer(response);
  }

  @Override
  public final void onEncoded(Runnable action) {
    onEncoded = action;
  }

  /** Ends the call. The status of a cancelled call is that of whoever cancelled it. */
  final CompletionStage<Void> close(GrpcStatus status) {
    if (!over.isDone()) {
      out.close(status.code(), status.text());
      over.complete(null);
    }
    return over;
  }

  /** Ends the call because of {@code failure}. */
  final CompletionStage<Void> fail(Throwable failure) {
    EtcdException status = context.failed(failure, false);
    return close(new GrpcStatus(status.code(), status.text()));
  }

  @Override
  public final void onCancel() {
    over.complete(null);
  }

  @Override
  public final RequestContext context() {
    return context;
  }

  @Override
  public final boolean isDone() {
    return over.isDone();
  }

  @Override
  public final void onDone(Runnable action) {
    var _ = over.thenRunAsync(action, context.guard());
  }

  @Override
  public final ResponseStream respondInParts(Runnable onDrained) {
    throw new IllegalStateException(context.path() + " is not a unary method");
  }
}
