package io.quorate.simulator.recipes;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.client.ClientException;
import io.quorate.client.wire.AuthTokens;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimLog;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.member.SimNode;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A unary call, which is retried and fails as the client's {@code RetryingCall}. */
final class SimCall<A extends MessageLite, R> extends ClientFuture<R> {
  /** How long a late request can be under way. */
  static final int LATE_MILLIS_MAX = 6_000;

  private static final long ATTEMPT_NANOS = 2 * VirtualTime.SECONDS;
  private static final int BACKOFF_MILLIS = 200;
  private static final int TOKEN_RENEWALS_MAX = 2;
  private static final CallResult RESET =
      new CallResult.Refusal(Code.UNAVAILABLE, "the connection was reset");
  private static final CallResult SILENCE =
      new CallResult.Refusal(Code.DEADLINE_EXCEEDED, "no response in time");

  private final SimTransport link;
  private final Scene scene;
  private final RpcMethod<?, A> method;
  private final MessageLite request;
  private final BiFunction<A, Long, R> decode;
  private boolean mayBeApplied;
  private int tokenRenewals;

  /** {@code decode} also gets the time at which the attempt was sent. */
  SimCall(
      SimTransport link,
      RpcMethod<?, A> method,
      MessageLite request,
      BiFunction<A, Long, R> decode) {
    this.link = link;
    this.scene = link.scene;
    this.method = method;
    this.request = request;
    this.decode = decode;
  }

  void begin() {
    var _ = link.schedule(link.callMillis(), this::expire);
    if (link.tokens.isMissing() && method.idempotency() != Idempotency.LOGIN) {
      logIn(null);
    } else {
      attempt();
    }
  }

  private void expire() {
    String why = "no response in time";
    completeExceptionally(
        mayBeApplied ? new ClientException.Ambiguous(why) : new ClientException.Unavailable(why));
  }

  private void logIn(@Nullable String rejected) {
    link.tokens
        .renew(rejected)
        .whenComplete((_, failure) -> {
          if (failure == null) {
            attempt();
          } else {
            completeExceptionally(failure);
          }
        });
  }

  private void attempt() {
    if (isDone()) {
      return;
    }
    SimNode node = link.pick();
    if (node == null) {
      link.process.later(scene.upTo(BACKOFF_MILLIS), this::attempt);
      return;
    }
    mayBeApplied = method.idempotency() == Idempotency.NOT_IDEMPOTENT;
    String token = link.tokens.token();
    long sentNanos = link.nanoTime();
    CompletableFuture<CallResult> outcome = new CompletableFuture<>();
    var _ = outcome.thenAccept(result -> scene.time.guard(() -> end(result, token, sentNanos)));
    Consumer<CallResult> reply =
        result -> link.process.later(link.latency(), () -> outcome.complete(result));
    link.process.later(ATTEMPT_NANOS, () -> outcome.complete(SILENCE));
    boolean isLate = scene.strikes(SimFault.LATE_REQUEST, link.lossPerMille / 2);
    if (isLate) {
      reply.accept(RESET);
    }
    scene.time.after(
        isLate ? scene.upTo(LATE_MILLIS_MAX) : link.latency(),
        () ->
            scene.services.serve(
                node,
                request,
                token,
                result -> {
                  SimLog.print(() -> "serves " + link + ": " + request + " -> " + result);
                  if (!isLate && !link.isCut()) {
                    boolean isLost = scene.strikes(SimFault.LOST_RESPONSE, link.lossPerMille);
                    reply.accept(isLost ? RESET : result);
                  }
                }));
  }

  @SuppressWarnings("unchecked")
  private void end(CallResult result, @Nullable String token, long sentNanos) {
    if (isDone()) {
      return;
    }
    switch (result) {
      case CallResult.Response(var message) -> {
        try {
          complete(decode.apply((A) message, sentNanos));
        } catch (RuntimeException e) {
          completeExceptionally(e);
        }
      }
      case CallResult.Refusal(Code code, String text) -> failed(code, text, token);
    }
  }

  private void failed(Code code, String text, @Nullable String token) {
    RetryDecision.Action action = RetryDecision.of(code, text, true, method.idempotency()).action();
    mayBeApplied = action == RetryDecision.Action.AMBIGUOUS;
    if (mayBeApplied) {
      completeExceptionally(new ClientException.Ambiguous(text));
    } else if (action == RetryDecision.Action.RETRY) {
      link.process.later(scene.upTo(BACKOFF_MILLIS), this::attempt);
    } else if (action == RetryDecision.Action.AUTHENTICATE
        && tokenRenewals++ < TOKEN_RENEWALS_MAX) {
      logIn(token);
    } else if (action == RetryDecision.Action.AUTHENTICATE && link.tokens.areSupplied()) {
      completeExceptionally(AuthTokens.lateToken(text));
    } else {
      completeExceptionally(
          text.equals(EtcdError.COMPACTED.text())
              ? new ClientException.Compacted(code, text, 0)
              : new ClientException.Refused(code, text));
    }
  }
}
