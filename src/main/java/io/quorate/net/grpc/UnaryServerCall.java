package io.quorate.net.grpc;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.Responder;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A unary call. Its response is sent in one of three ways: as a whole; as headers only, for an
 * error; or in parts.
 *
 * <p>Its request counts in the heap account until the handler has answered. That may be after the
 * call was cancelled or has timed out, since the request may still wait in a queue.
 */
final class UnaryServerCall extends PendingCalls.Entry
    implements UnaryReply, ResponseQueue.Listener {
  /** After how long without progress a response in parts is reset. */
  static final Duration STALL_MAX = Duration.ofSeconds(60);

  /** For how long the request of an abandoned call counts at most; no queue keeps one longer. */
  static final Duration ABANDONED_MAX = Duration.ofSeconds(60);

  /**
   * The error for a response that was not admitted. The call may have written, and this error
   * leaves that open.
   */
  private static final EtcdError NO_MEMORY = EtcdError.TIMEOUT;

  private final RequestDispatcher.ServerState shared;
  private final Responder exchange;
  private final RequestContext context;
  private final String type;
  private final MethodMetrics metrics;
  private final boolean mayWait;
  private final long startNanos;
  private volatile boolean settled;
  // The request, while the handler has not answered.
  private volatile @Nullable HeapClaim request;
  private volatile long abandonedNanos;
  private Code failedWith = Code.CANCELLED;
  private @Nullable Runnable doneCallback;
  // For a response in parts: its queue, its callback, and its progress at the last tick.
  private volatile @Nullable ResponseQueue parts;
  private @Nullable Runnable drainedCallback;
  private long drainedBytes;
  private long drainedNanos;

  /**
   * @param type the content type of the response
   * @param method the method, which says whether the call may last however long
   */
  UnaryServerCall(
      RequestDispatcher.ServerState shared,
      Responder exchange,
      RequestContext context,
      String type,
      MethodTable.Method method) {
    this.shared = shared;
    this.exchange = exchange;
    this.context = context;
    this.type = type;
    this.metrics = method.metrics();
    this.mayWait = method.mayWait();
    this.startNanos = System.nanoTime();
    metrics.started();
  }

  /** Adds the call to those that wait, so that its deadline is checked. */
  void addToPending() {
    shared.pending().add(this);
  }

  /**
   * Counts the client's message of {@code bytes}, which the handler gets next.
   *
   * @throws EtcdException "too many requests" if there is no room for it
   */
  void received(int bytes) {
    metrics.received(bytes);
    HeapClaim claim = context.claim(HeapUse.REQUESTS);
    request = claim;
    claim.reserve(Heap.sizeOf(bytes));
  }

  @Override
  public void reserveForRequest(long bytes, EtcdError hopeless) {
    HeapClaim claim = request;
    if (claim != null) {
      claim.reserve(bytes, hopeless);
    }
  }

  @Override
  public void releaseRequest() {
    HeapClaim claim = request;
    if (claim != null) {
      claim.set(0);
    }
  }

  /** The handler has answered, whether or not anybody waits for that. */
  private void answered() {
    HeapClaim claim = request;
    request = null;
    if (claim != null) {
      claim.close();
    }
    removeIfSettled();
  }

  private void removeIfSettled() {
    if (isSettled()) {
      shared.pending().remove(this);
    }
  }

  RequestContext context() {
    return context;
  }

  /** Settles the call; false if it has settled before. */
  private boolean settle() {
    Runnable callback;
    synchronized (this) {
      if (settled) {
        return false;
      }
      abandonedNanos = System.nanoTime();
      settled = true;
      callback = doneCallback;
      // It may refer to the request, and the response may wait for long.
      doneCallback = null;
    }
    if (callback != null) {
      context.guard().execute(callback);
    }
    return true;
  }

  @Override
  public void ok(FramedMessage message) {
    if (settle()) {
      send(message);
    }
    answered();
  }

  private void send(FramedMessage message) {
    if (exchange.memory().reserve(message.length())) {
      // Counted before it is sent, so that a client with a response finds it in the metrics.
      metrics.sent(message.length() - FramedMessage.PREFIX_BYTES);
      metrics.handled(Code.OK, startNanos);
      exchange.respond(GrpcResponses.head(type), message, GrpcResponses.OK);
    } else {
      Code code = NO_MEMORY.code();
      refuse(code, GrpcResponses.trailersOnly(type, 200, code, NO_MEMORY.text()));
    }
  }

  @Override
  public ResponseStream stream(Runnable onDrained) {
    if (!settle()) {
      answered();
      onDrained.run();
      ResponseQueue closed =
          new ResponseQueue(shared.limits(), new StreamMemory(context.holder()), () -> {});
      closed.cancel();
      return closed;
    }
    exchange.memory().reservedByHandler();
    ResponseQueue queue = new ResponseQueue(shared.limits(), exchange.memory(), this);
    synchronized (this) {
      drainedCallback = onDrained;
      drainedNanos = System.nanoTime();
    }
    parts = queue;
    exchange.stream(GrpcResponses.head(type), queue);
    shared.pending().add(this);
    return queue;
  }

  @Override
  public void fail(Code code, String text) {
    abandon(code, GrpcResponses.trailersOnly(type, 200, code, text));
    answered();
  }

  @Override
  public void pushBack(EtcdError error, long comeBackMillis) {
    HeaderFields refusal = GrpcResponses.trailersOnly(type, 200, error.code(), error.text());
    abandon(error.code(), GrpcResponses.pushBack(refusal, comeBackMillis));
    answered();
  }

  private void abandon(Code code, HeaderFields refusal) {
    failedWith = code;
    if (settle()) {
      refuse(code, refusal);
    }
  }

  private void refuse(Code code, HeaderFields refusal) {
    metrics.sent(0);
    metrics.handled(code, startNanos);
    exchange.respond(refusal, null, null);
  }

  @Override
  public void fail(Throwable error) {
    EtcdException status = context.failed(error, true);
    fail(status.code(), status.text());
  }

  /** The client has reset the stream or disconnected; nothing happens if the call has settled. */
  void cancel() {
    if (settle()) {
      metrics.handled(Code.CANCELLED, startNanos);
      removeIfSettled();
    }
  }

  @Override
  public boolean isDone() {
    return settled;
  }

  @Override
  public Code abandonedWith() {
    return failedWith;
  }

  @Override
  public void onDone(Runnable action) {
    synchronized (this) {
      if (!settled) {
        doneCallback = action;
        return;
      }
    }
    action.run();
  }

  @Override
  Executor guard() {
    return context.guard();
  }

  @Override
  boolean isSettled() {
    return settled && parts == null && request == null;
  }

  @Override
  boolean isAbandoned() {
    return settled && parts == null;
  }

  @Override
  void onTick(long nowNanos) {
    ResponseQueue queue = parts;
    if (queue != null) {
      checkStalled(queue, nowNanos);
    } else if (settled) {
      if (nowNanos - abandonedNanos >= ABANDONED_MAX.toNanos()) {
        answered();
      }
    } else if (context.isExpired(nowNanos)
        || (!mayWait && nowNanos - startNanos >= shared.limits().unaryCallMax().toNanos())) {
      Code code = Code.DEADLINE_EXCEEDED;
      abandon(code, GrpcResponses.trailersOnly(type, 200, code, RequestDispatcher.DEADLINE_TEXT));
      removeIfSettled();
    }
  }

  private void checkStalled(ResponseQueue queue, long nowNanos) {
    boolean stalled;
    synchronized (this) {
      long bytes = queue.drainedBytes();
      if (bytes != drainedBytes) {
        drainedBytes = bytes;
        drainedNanos = nowNanos;
      }
      stalled = nowNanos - drainedNanos >= STALL_MAX.toNanos();
    }
    if (context.isExpired(nowNanos)) {
      queue.close(Code.DEADLINE_EXCEEDED, RequestDispatcher.DEADLINE_TEXT);
    }
    if (stalled) {
      queue.abort();
    }
  }

  @Override
  void stop() {
    ResponseQueue queue = parts;
    if (queue != null) {
      queue.close(RequestDispatcher.STOPPED);
    } else {
      fail(RequestDispatcher.STOPPED.code(), RequestDispatcher.STOPPED.text());
    }
  }

  // ---- events of the queue

  @Override
  public void onQueued(int bytes) {
    metrics.sentBytes(bytes);
  }

  @Override
  public void onClosed(Code code) {
    metrics.sent(0); // Its bytes were counted by onQueued.
    metrics.handled(code, startNanos);
  }

  @Override
  public void onCancelled() {
    // onDrained follows.
  }

  @Override
  public void onDrained() {
    Runnable callback;
    synchronized (this) {
      callback = drainedCallback;
      drainedCallback = null;
    }
    parts = null;
    answered();
    if (callback != null) {
      context.guard().execute(callback);
    }
  }
}
