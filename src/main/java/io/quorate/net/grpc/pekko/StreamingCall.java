package io.quorate.net.grpc.pekko;

import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import java.util.concurrent.CompletableFuture;

/** What the calls with a stream of responses share: the context and the end. */
abstract sealed class StreamingCall implements Call, StreamHandler
    permits BidiStreamCall, ServerStreamCall {
  private final RequestContext context;
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  StreamingCall(RequestContext context) {
    this.context = context;
  }

  /** Completes when the call is over. */
  final CompletableFuture<Void> over() {
    return over;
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
    var unused = over.thenRun(action);
  }

  @Override
  public final ResponseStream respondInParts(Runnable onDrained) {
    throw new IllegalStateException(context.path() + " is not a unary method");
  }
}
