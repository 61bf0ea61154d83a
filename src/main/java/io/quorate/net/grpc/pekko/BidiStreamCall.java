package io.quorate.net.grpc.pekko;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * A bidirectional call with one response for each request. A generated handler answers the requests
 * as unary calls, and the responses keep their order. No Pekko stream is materialized, which would
 * cost five times as much CPU time as a lease renewal: etcd's clients may open a call for each.
 */
final class BidiStreamCall extends StreamingCall {
  /** The largest request: an id, or the name of a symbol. */
  static final int MESSAGE_BYTES_MAX = Feed.BYTES_MAX;

  /** The heap memory of an idle call, rounded up. */
  private static final int STATE_BYTES = 896;

  /** The heap memory of a waiting request besides its bytes, rounded up. */
  private static final int WAITING_BYTES = 64;

  /** The same for the request that is being answered. */
  private static final int ANSWERING_BYTES = 1024;

  /** No further request is answered while the client has not read this much. */
  private static final int UNREAD_BYTES_MAX = 4 * 1024;

  /**
   * How many requests that have queued up are handled together. A renewal takes a round of
   * consensus, so one at a time would limit a client to a few leases for each write batch.
   */
  static final int BATCH_MAX = 128;

  /** A batch grows only while this is free, since a refusal of what follows would end the call. */
  private static final int HEADROOM_BYTES = 256 << 10;

  private static final GrpcStatus OK = new GrpcStatus(EtcdError.Code.OK, "");

  private final Feed<byte[]> requests = new Feed<>(message -> message.length);
  private final AtomicBoolean paused = new AtomicBoolean();
  private final HeapClaim claim;
  private final int batchMax;
  private volatile CompletionStage<?> answering = CompletableFuture.completedFuture(null);

  private BidiStreamCall(
      HandledMethod method, RequestContext context, ResponseStream out, int batchMax) {
    super(method, context, out);
    this.batchMax = batchMax;
    this.claim = context.claim(HeapUse.REQUESTS);
  }

  /**
   * Opens a call whose requests {@code method} answers.
   *
   * @param methodBytes the heap that the method takes for the call
   * @param batchMax at most {@link #BATCH_MAX}, and 1 unless all responses are small
   */
  static BidiStreamCall open(
      HandledMethod method,
      RequestContext context,
      ResponseStream out,
      int methodBytes,
      int batchMax) {
    HeapClaim state = context.holder().claim(HeapUse.CONNECTIONS);
    state.reserve(STATE_BYTES + methodBytes);
    BidiStreamCall call = new BidiStreamCall(method, context, out, batchMax);
    call.onDone(state::close);
    // A request that is being answered outlasts a cancellation.
    call.onDone(() -> call.answering.whenComplete((done, failure) -> call.claim.close()));
    call.serve();
    return call;
  }

  /** A loop instead of a chain of stages, which would recurse for requests that do not wait. */
  private void serve() {
    while (!isDone()) {
      CompletableFuture<?> answered =
          requests
              .next()
              .thenCompose(request -> request.isPresent() ? answer(request.get()) : close(OK))
              .exceptionallyCompose(this::fail);
      if (!answered.isDone()) {
        var _ = answered.thenRun(this::serve);
        return;
      }
    }
  }

  /** Answers {@code first}, and the requests behind it as far as the heap has room. */
  private CompletionStage<Void> answer(byte[] first) {
    List<CompletableFuture<HttpResponse>> batch = new ArrayList<>(1);
    claim.add(ANSWERING_BYTES);
    batch.add(begin(first));
    while (batch.size() < batchMax && requests.hasNext() && claim.tryAdd(HEADROOM_BYTES)) {
      claim.release(HEADROOM_BYTES - ANSWERING_BYTES);
      batch.add(begin(requests.next().join().orElseThrow()));
    }
    answering = CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new));
    CompletionStage<Void> sent = CompletableFuture.completedFuture(null);
    for (CompletableFuture<HttpResponse> handled : batch) {
      sent = sent.thenCompose(previous -> handled).thenCompose(this::respond);
    }
    return sent;
  }

  private CompletableFuture<HttpResponse> begin(byte[] request) {
    int bytes = WAITING_BYTES + request.length;
    return handle(request)
        .whenComplete((done, failure) -> claim.release(bytes))
        .toCompletableFuture();
  }

  private CompletionStage<Void> respond(HttpResponse response) {
    claim.release(ANSWERING_BYTES);
    FramedMessage message = HandledMethod.message(response);
    return message != null ? send(message) : close(Statuses.of(response.getHeaders()));
  }

  private CompletionStage<Void> send(FramedMessage response) {
    // The queue is never full, so it refuses only if the stream is closed.
    if (out.offer(response) && out.queuedBytes() <= UNREAD_BYTES_MAX) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> writable = new CompletableFuture<>();
    out.onWritable(UNREAD_BYTES_MAX / 2, () -> writable.complete(null));
    return writable;
  }

  @Override
  public void onMessage(byte[] message) {
    if (message.length > MESSAGE_BYTES_MAX) {
      throw GrpcLimits.tooLarge(message.length, MESSAGE_BYTES_MAX);
    }
    claim.reserve(WAITING_BYTES + message.length);
    if (!requests.add(message) && !paused.getAndSet(true)) {
      out.pauseRequests();
      requests.whenEmpty(() -> {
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
  public int requestBytes() {
    return 0;
  }
}
