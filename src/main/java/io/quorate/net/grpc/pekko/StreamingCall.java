package io.quorate.net.grpc.pekko;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.util.ByteString;

/** A streaming call that a generated handler serves, as one Pekko stream. */
final class StreamingCall implements Call, StreamHandler {
  /** The heap memory of a materialized stream, rounded up. */
  static final int STATE_BYTES = 8 * 1024;

  /** The largest message of a client that streams its requests: an id, or the name of a symbol. */
  static final int MESSAGE_BYTES_MAX = Feed.BYTES_MAX;

  private final HandledMethod method;
  private final RequestContext context;
  private final ResponseStream out;
  private final Feed<ByteString> requests = new Feed<>(ByteString::size);
  private final AtomicBoolean paused = new AtomicBoolean();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private volatile int requestBytes;

  StreamingCall(HandledMethod method, RequestContext context, ResponseStream out) {
    this.method = method;
    this.context = context;
    this.out = out;
    if (method.streamsRequests()) {
      start(HandledMethod.entity(requests.source()));
    }
  }

  private void start(RequestEntity entity) {
    Runnable release = out.holdState(STATE_BYTES);
    Runnable onStopped =
        () -> {
          release.run();
          onCancel();
        };
    method
        .handle(this, entity)
        .thenAcceptAsync(response -> send(response, onStopped), method.executor())
        .exceptionally(
            failure -> {
              out.close(failure);
              onStopped.run();
              return null;
            });
  }

  private void send(HttpResponse response, Runnable onStopped) {
    if (response.entity() instanceof HttpEntity.Chunked chunks) {
      method.run(chunks.getChunks().to(new ResponseSink(out, over, onStopped)));
    } else {
      GrpcStatus status = Statuses.of(response.getHeaders());
      out.close(status.code(), status.text());
      onStopped.run();
    }
  }

  @Override
  public void onMessage(byte[] message) {
    if (!method.streamsRequests()) {
      requestBytes = message.length;
      start(HandledMethod.entity(message, 0, message.length));
      return;
    }
    if (message.length > MESSAGE_BYTES_MAX) {
      throw new EtcdException(
          EtcdError.Code.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max ("
              + message.length
              + " vs. "
              + MESSAGE_BYTES_MAX
              + ")");
    }
    if (!requests.add(HandledMethod.frame(message, 0, message.length)) && !paused.getAndSet(true)) {
      out.pauseRequests();
      requests.whenEmpty(
          () -> {
            paused.set(false);
            out.resumeRequests();
          });
    }
  }

  @Override
  public void onHalfClose() {
    requests.complete();
  }

  @Override
  public void onCancel() {
    over.complete(null);
    // Pekko gRPC keeps reading the requests after the responses were cancelled.
    requests.complete();
  }

  @Override
  public RequestContext context() {
    return context;
  }

  @Override
  public int requestBytes() {
    return requestBytes;
  }

  @Override
  public boolean isDone() {
    return over.isDone();
  }

  @Override
  public void onDone(Runnable action) {
    var unused = over.thenRun(action);
  }

  @Override
  public ResponseStream respondInParts(Runnable onDrained) {
    throw new IllegalStateException(context.path() + " is not a unary method");
  }
}
