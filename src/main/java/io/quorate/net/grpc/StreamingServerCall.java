package io.quorate.net.grpc;

import io.quorate.base.Check;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.http.RequestReader;
import io.quorate.net.http.Responder;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A streaming call: its handler, the queue of its responses and the deframer of its requests.
 * Events of the client come from the connection's thread, deadlines and the stop of the server from
 * others. A small state machine passes them to the handler one at a time without blocking: a thread
 * that finds the handler busy only changes the state, and the busy thread acts on that when it is
 * done.
 */
final class StreamingServerCall extends PendingCalls.Entry
    implements ResponseQueue.Listener, RequestReader {
  private enum State {
    IDLE,
    BUSY,
    BUSY_THEN_CANCEL,
    CLOSED
  }

  private final RequestDispatcher.ServerState shared;
  private final Responder exchange;
  private final RequestContext context;
  private final MethodTable.Method method;
  private final MessageDeframer deframer;
  private final ResponseQueue out;
  private final Object lock = new Object();
  private State state = State.BUSY;
  private @Nullable StreamHandler handler;
  private int requests;
  private volatile boolean settled;
  private final long startNanos = System.nanoTime();

  StreamingServerCall(
      RequestDispatcher.ServerState shared,
      Responder exchange,
      RequestContext context,
      MethodTable.Method method,
      MessageDeframer deframer) {
    this.shared = shared;
    this.exchange = exchange;
    this.context = context;
    this.method = method;
    this.deframer = deframer;
    this.out = new ResponseQueue(shared.limits(), exchange.memory(), this);
    method.metrics().started();
  }

  RequestContext context() {
    return context;
  }

  ResponseQueue out() {
    return out;
  }

  /** Opens the handler. The state is BUSY until then, so that no event reaches it before. */
  void open() {
    shared.streams().add(this);
    if (context.hasDeadline()) {
      shared.pending().add(this);
    }
    if (shared.isStopping()) {
      stop();
    }
    try {
      exchange.memory().keepOpen();
      handler = Objects.requireNonNull(method.stream()).open(context, out);
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      leave();
    }
  }

  @Override
  public void onData(byte[] array, int offset, int length) {
    if (!enter()) {
      return;
    }
    try {
      int end = offset + length;
      int at = offset;
      do {
        at = deframer.feed(array, at, end - at, this::onMessage);
      } while (at < end && !out.isClosed() && !exchange.putBack(array, at, end));
    } catch (Exception e) {
      fail(e);
    } finally {
      leave();
    }
  }

  private boolean onMessage(byte[] message) throws Exception {
    if (out.isClosed()) {
      return false;
    }
    requests++;
    method.metrics().received(message.length);
    if (method.oneRequest() && requests > 1) {
      throw new EtcdException(
          Code.INTERNAL,
          "cardinality violation: received multiple request messages for "
              + "non-client-streaming RPC");
    }
    openHandler().onMessage(message);
    return !out.isRequestPaused();
  }

  @Override
  public void onEnd() {
    if (!enter()) {
      return;
    }
    try {
      exchange.partialMessage().check();
      if (deframer.hasPartialMessage()) {
        throw new EtcdException(Code.INTERNAL, "unexpected EOF");
      }
      if (method.oneRequest() && requests == 0) {
        throw new EtcdException(
            Code.INTERNAL,
            "cardinality violation: received no request message from "
                + "non-client-streaming RPC");
      }
      if (!out.isClosed()) {
        openHandler().onHalfClose();
      }
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      leave();
    }
  }

  @Override
  public void onCancel() {
    // The queue is cancelled as well.
  }

  private StreamHandler openHandler() {
    StreamHandler open = handler;
    Check.that(open != null, "stream has no handler");
    return Objects.requireNonNull(open);
  }

  private void fail(Throwable error) {
    EtcdException status = context.failed(error, false);
    finish();
    out.close(status.code(), status.text());
  }

  // ---- state machine

  private boolean enter() {
    synchronized (lock) {
      if (state != State.IDLE) {
        return false;
      }
      state = State.BUSY;
      return true;
    }
  }

  private void leave() {
    boolean cancelled;
    synchronized (lock) {
      cancelled = state == State.BUSY_THEN_CANCEL;
      state = state == State.BUSY ? State.IDLE : State.CLOSED;
    }
    if (cancelled) {
      notifyCancelled();
    }
  }

  private void finish() {
    boolean notify;
    synchronized (lock) {
      notify = state == State.IDLE;
      state =
          switch (state) {
            case IDLE, CLOSED -> State.CLOSED;
            case BUSY, BUSY_THEN_CANCEL -> State.BUSY_THEN_CANCEL;
          };
    }
    if (notify) {
      notifyCancelled();
    }
  }

  private void notifyCancelled() {
    StreamHandler open = handler;
    if (open != null) {
      context.guard().execute(open::onCancel);
    }
  }

  // ---- events of the queue

  @Override
  public void onCancelled() {
    finish();
  }

  @Override
  public void onQueued(int bytes) {
    method.metrics().sent(bytes - FramedMessage.PREFIX_BYTES);
  }

  @Override
  public void onClosed(Code code) {
    finish();
    settled = true;
    method.metrics().handled(code, startNanos);
    shared.streams().remove(this);
    shared.pending().remove(this);
  }

  // ---- deadline and stop

  @Override
  Executor guard() {
    return context.guard();
  }

  @Override
  boolean isSettled() {
    return settled;
  }

  @Override
  void onTick(long nowNanos) {
    if (context.isExpired(nowNanos)) {
      finish();
      out.close(Code.DEADLINE_EXCEEDED, RequestDispatcher.DEADLINE_TEXT);
    }
  }

  @Override
  void stop() {
    finish();
    out.close(RequestDispatcher.STOPPED);
  }
}
