package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.transport.Backoff;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A unary call with retries, until a response, a refusal or the deadline. {@link RetryDecision}
 * decides what is retried.
 *
 * <p>An idempotent attempt is repeated when it has received nothing for the attempt timeout. Its
 * member may only be slow, so the oldest such attempt stays in flight beside the new one. The first
 * of the two that receives data continues alone.
 */
final class RetryingCall<Q extends MessageLite, A extends MessageLite, R> extends ClientFuture<R>
    implements LoadBalancer.PendingCall, Deadlines.Timed {
  /** The largest number of attempts. */
  static final int ATTEMPTS_MAX = 40;

  /** The largest number of retries with a new auth token. */
  private static final int TOKEN_RENEWALS_MAX = 2;

  private static final Backoff BACKOFF = new Backoff(20, 500);
  private static final String NO_RESPONSE = "no response in time";

  private final GrpcChannel channel;
  private final RpcMethod<Q, A> method;
  private final Q request;
  private final Function<A, R> decode;
  private final LongConsumer beforeDecode;
  private final @Nullable ObservedCall observed;
  private final Limit limit;
  private volatile long deadlineNanos;
  private volatile long dueNanos;

  /** Guards changes of {@link #attempt} and {@link #overdue}, which may be on different loops. */
  private final Object lock = new Object();

  private volatile @Nullable Attempt attempt;
  private volatile @Nullable Attempt overdue;

  /** Whether a write was handed to a connection, and is not known to have had no effect. */
  private volatile boolean mayBeApplied;

  private volatile boolean isExpired;
  private volatile String lastFailure = "";
  private int attempts;
  private int tokenRenewals;

  /** What the call timeout limits. */
  enum Limit {
    DURATION,
    SILENCE
  }

  /** One attempt on one member. */
  private final class Attempt extends UnaryExchange<Q, A> {
    private final Subchannel subchannel;
    private final Http2ClientConnection connection;
    private volatile boolean isAborted;
    private volatile boolean isAnswered;
    private final long sentNanos = channel.nanoTime();
    private volatile long activeNanos = sentNanos;

    Attempt(Subchannel subchannel, Http2ClientConnection connection) {
      super(RetryingCall.this.method, request);
      this.subchannel = subchannel;
      this.connection = connection;
    }

    @Override
    void onData(long nowNanos) {
      activeNanos = nowNanos;
      if (limit == Limit.SILENCE) {
        deadlineNanos = nowNanos + channel.callNanos();
      }
      if (overdue != null) {
        continueAlone();
      }
    }

    @Override
    boolean isAbandoned() {
      return isAborted || isExpired;
    }

    private void continueAlone() {
      Attempt rival;
      synchronized (lock) {
        if (attempt != this && overdue != this) {
          return;
        }
        rival = attempt == this ? overdue : attempt;
        attempt = this;
        overdue = null;
      }
      if (rival != null) {
        rival.abort();
      }
    }

    /** It remains the current attempt, so that no other can start. */
    @Override
    void onResponse(A response) {
      isAnswered = true;
      subchannel.store().observe(response);
      if (overdue != null) {
        continueAlone();
      }
      if (attempt == this && !isDone()) {
        beforeDecode.accept(sentNanos);
        succeed(response);
      }
    }

    @Override
    void onFailure(Code code, String text, boolean isUnprocessed) {
      synchronized (lock) {
        if (overdue == this) {
          overdue = null;
        }
        if (attempt != this) {
          return;
        }
        attempt = null;
      }
      if (!isDone()) {
        onAttemptFailed(this, isAborted ? Code.DEADLINE_EXCEEDED : code, text, !isUnprocessed);
      }
    }

    /** Makes way for another attempt. Runs on the loop of the connection. */
    void onSilent() {
      boolean isKept;
      synchronized (lock) {
        if (attempt != this || this.isOver()) {
          return;
        }
        isKept = overdue == null;
        if (isKept) {
          overdue = this;
          attempt = null;
        }
      }
      if (isKept) {
        onAttemptFailed(this, Code.DEADLINE_EXCEEDED, NO_RESPONSE, true);
      } else {
        abort();
      }
    }

    /** Cancels the attempt; its response does not matter any more. */
    void abort() {
      isAborted = true;
      connection.execute(() -> connection.cancel(this, NO_RESPONSE));
    }
  }

  RetryingCall(
      GrpcChannel channel,
      RpcMethod<Q, A> method,
      Q request,
      Function<A, R> decode,
      Limit limit,
      LongConsumer beforeDecode) {
    this.limit = limit;
    this.beforeDecode = beforeDecode;
    this.observed = channel.observe(method);
    this.channel = channel;
    this.method = method;
    this.request = request;
    this.decode = decode;
    long now = channel.nanoTime();
    this.deadlineNanos = now + channel.callNanos();
    this.dueNanos = Math.min(now + channel.attemptNanos(), deadlineNanos);
  }

  RetryingCall<Q, A, R> begin() {
    channel.deadlines().add(this);
    if (channel.isClosed()) {
      onClientClosed();
    }
    if (channel.tokens().isMissing() && method.idempotency() != Idempotency.LOGIN) {
      startAttemptAfter(channel.tokens().renew(null));
    } else {
      startAttempt(null);
    }
    return this;
  }

  /** Starts the first attempt once the auth token is there. The call time-out includes the wait. */
  private void startAttemptAfter(CompletionStage<String> renewal) {
    var _ =
        renewal.whenComplete((token, failure) -> {
          if (failure == null) {
            startAttempt(null);
          } else {
            completeExceptionally(failure);
          }
        });
  }

  private void startAttempt(@Nullable Subchannel avoided) {
    if (isDone()) {
      return;
    }
    Subchannel picked = channel.balancer().pick(method, avoided);
    Http2ClientConnection connection = picked == null ? null : picked.connection();
    if (picked == null || connection == null) {
      channel.balancer().enqueue(this);
    } else {
      startOn(picked, connection);
    }
  }

  @Override
  public RpcMethod<Q, A> method() {
    return method;
  }

  @Override
  public void startOn(Subchannel subchannel, Http2ClientConnection connection) {
    Attempt next = new Attempt(subchannel, connection);
    synchronized (lock) {
      if (attempt != null || isExpired || isDone()) {
        return;
      }
      mayBeApplied = method.idempotency() == Idempotency.NOT_IDEMPOTENT;
      attempt = next;
      attempts++;
    }
    connection.start(next);
  }

  @Override
  public void reject(Code code, String why) {
    fail(
        code == Code.CANCELLED
            ? new ClientException.Closed()
            : new ClientException.Unavailable(why));
  }

  @Override
  public boolean isOver() {
    return isDone();
  }

  /** Completing the future in any way cancels the call. */
  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    if (observed != null) {
      observed.onEnd(new CancellationException());
    }
    return abortAttemptIf(super.cancel(mayInterruptIfRunning));
  }

  @Override
  public boolean completeExceptionally(Throwable why) {
    if (observed != null) {
      observed.onEnd(why);
    }
    return abortAttemptIf(super.completeExceptionally(why));
  }

  @Override
  public boolean complete(R value) {
    if (observed != null) {
      observed.onEnd(null);
    }
    return abortAttemptIf(super.complete(value));
  }

  private boolean abortAttemptIf(boolean isFirst) {
    if (isFirst) {
      abortAttempts();
    }
    return isFirst;
  }

  @Override
  public long dueNanos() {
    return dueNanos;
  }

  @Override
  public void onDue(long now) {
    Attempt current = attempt;
    if (now - deadlineNanos >= 0) {
      if (current == null) {
        String what =
            overdue == null
                ? "no member was ready in time: "
                : "no response after " + attempts + " attempts: ";
        expire(what + describeFailure());
      } else {
        current.abort();
      }
      return;
    }
    long activeNanos = current == null ? now : current.activeNanos;
    boolean isSilent = now - activeNanos >= channel.attemptNanos();
    dueNanos = Math.min((isSilent ? now : activeNanos) + channel.attemptNanos(), deadlineNanos);
    if (current == null || !isSilent) {
      return;
    }
    if (method.idempotency() == Idempotency.NOT_IDEMPOTENT) {
      current.subchannel.probe();
    } else {
      current.subchannel.suspect("a call had no response in time");
      current.connection.execute(current::onSilent);
    }
  }

  @Override
  public void onBlocked(long now, Watchdog.Stall stall) {
    if (channel.isClosed()) {
      onClientClosed();
    } else if (now - deadlineNanos >= 0) {
      expire("no response in time: " + stall.describe());
    }
  }

  private void expire(String why) {
    synchronized (lock) {
      isExpired = true;
    }
    fail(mayBeApplied ? new ClientException.Ambiguous(why) : new ClientException.Unavailable(why));
  }

  @Override
  public void onClientClosed() {
    fail(new ClientException.Closed());
  }

  private void abortAttempts() {
    Attempt current;
    Attempt older;
    synchronized (lock) {
      current = attempt;
      older = overdue;
    }
    if (current != null && !current.isAnswered) {
      current.abort();
    }
    if (older != null) {
      older.abort();
    }
  }

  private String describeFailure() {
    return lastFailure.isEmpty() ? channel.balancer().describeFailures() : lastFailure;
  }

  private void succeed(A response) {
    R decoded;
    try {
      decoded = decode.apply(response);
    } catch (RuntimeException e) {
      completeExceptionally(e);
      return;
    }
    complete(decoded);
  }

  private void onAttemptFailed(Attempt failed, Code code, String text, boolean mayBeProcessed) {
    if (channel.isClosed()) {
      fail(new ClientException.Closed());
      return;
    }
    if (channel.nanoTime() - deadlineNanos >= 0
        && failed.hasReceivedSince(channel.nanoTime() - channel.attemptNanos())) {
      expire(
          failed.subchannel.endpoint() + ": the response was still arriving at the call timeout");
      return;
    }
    if (text.equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.text())
        && failed.subchannel.isLastResort()) {
      fail(refusal(code, text));
      return;
    }
    RetryDecision decision = RetryDecision.of(code, text, mayBeProcessed, method.idempotency());
    mayBeApplied = decision.action() == RetryDecision.Action.AMBIGUOUS;
    if (decision.isMemberSuspect()) {
      failed.subchannel.suspect(text);
    }
    lastFailure = failed.subchannel.endpoint() + ": " + text;
    switch (decision.action()) {
      case REFUSED -> {
        if (isWithoutUser(failed, text)) {
          renewToken(failed, code, text);
        } else {
          fail(refusal(code, text));
        }
      }
      case AMBIGUOUS -> fail(new ClientException.Ambiguous(lastFailure));
      case AUTHENTICATE -> renewToken(failed, code, text);
      case RETRY -> retry(failed.subchannel, text);
    }
  }

  /**
   * Whether authentication was enabled since the last login, so that the member knew only the name
   * in the client's certificate, not the client's user.
   */
  private static boolean isWithoutUser(Exchange<?, ?> failed, String text) {
    return AuthTokens.NONE.equals(failed.token())
        && text.equals(EtcdError.PERMISSION_DENIED.text());
  }

  private static ClientException refusal(Code code, String text) {
    return text.equals(EtcdError.COMPACTED.text())
        ? new ClientException.Compacted(code, text, 0)
        : new ClientException.Refused(code, text);
  }

  private void renewToken(Attempt failed, Code code, String text) {
    if (tokenRenewals++ >= TOKEN_RENEWALS_MAX || !channel.tokens().hasCredentials()) {
      boolean isLate =
          channel.tokens().areSupplied() && !text.equals(EtcdError.PERMISSION_DENIED.text());
      fail(isLate ? AuthTokens.lateToken(text) : refusal(code, text));
      return;
    }
    reportRetry(failed.subchannel, text);
    startAttemptAfter(channel.tokens().renew(failed.token()));
  }

  private void reportRetry(Subchannel failed, String why) {
    if (observed != null) {
      observed.onRetry(failed.endpoint().toString(), why);
    }
  }

  private void retry(Subchannel avoided, String why) {
    long left = deadlineNanos - channel.nanoTime();
    if (attempts >= ATTEMPTS_MAX && overdue != null && left > 0) {
      return;
    }
    if (attempts >= ATTEMPTS_MAX || left <= 0) {
      fail(
          new ClientException.Unavailable(
              "no response after " + attempts + " attempts: " + describeFailure()));
      return;
    }
    reportRetry(avoided, why);
    // The first retry goes to another member at once. If that fails too, one member is not the
    // cause, and back-off applies.
    Subchannel other = channel.balancer().pick(method, avoided);
    if (attempts == 1 && other != null && other != avoided) {
      startAttempt(avoided);
    } else {
      channel
          .balancer()
          .schedule(
              BACKOFF.delayMillis(attempts, channel.balancer().random()),
              () -> startAttempt(avoided));
    }
  }

  private void fail(ClientException why) {
    completeExceptionally(why);
  }
}
