package io.quorate.client.wire;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.RpcMethod.Idempotency;

/**
 * What to do after an attempt that got no response. It is a pure function of the status, so that
 * one page holds the whole rule: never send an unsafe request twice, and never report an ambiguous
 * one as done or failed.
 *
 * @param action what to do with the request
 * @param isMemberSuspect whether the member gets no calls until it has answered a probe
 */
public record RetryDecision(Action action, boolean isMemberSuspect) {
  /** What to do with a request. */
  public enum Action {
    /** The request had no effect, or a second copy has none: retry it. */
    RETRY,
    /**
     * The request had no effect because its auth token is missing or not valid: retry it with a new
     * one if there is a user to log in.
     */
    AUTHENTICATE,
    /** A member refused the request for good. */
    REFUSED,
    /** The request may or may not have taken effect. */
    AMBIGUOUS
  }

  /** The status text when the server did not speak gRPC. */
  static final String NOT_GRPC_PREFIX = "HTTP status code";

  /** The prefix of all of etcd's error messages. */
  private static final String ETCD_ERROR_PREFIX = "etcdserver:";

  /**
   * Decides about an attempt.
   *
   * @param code the gRPC status of the attempt
   * @param text the status message
   * @param mayBeProcessed whether a member may have processed the request; otherwise it had no
   *     effect
   * @param idempotency what a second copy of the request would do
   */
  public static RetryDecision of(
      Code code, String text, boolean mayBeProcessed, Idempotency idempotency) {
    if (!mayBeProcessed) {
      return new RetryDecision(Action.RETRY, false);
    }
    if (text.equals(EtcdError.INVALID_AUTH_TOKEN.text())
        || text.equals(EtcdError.AUTH_OLD_REVISION.text())
        || text.equals(EtcdError.USER_EMPTY.text())) {
      return new RetryDecision(Action.AUTHENTICATE, false);
    }
    if (text.equals(EtcdError.REQUEST_TOO_MANY_REQUESTS.text())) {
      return new RetryDecision(Action.RETRY, false);
    }
    if (text.equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.text())) {
      return new RetryDecision(Action.RETRY, true);
    }
    return switch (code) {
      // A change of leader says nothing about the health of the member.
      case UNAVAILABLE ->
          retryIfIdempotent(idempotency, !text.equals(EtcdError.LEADER_CHANGED.text()));
      case OK, CANCELLED, DEADLINE_EXCEEDED, INTERNAL, ABORTED ->
          retryIfIdempotent(idempotency, true);
      case UNKNOWN ->
          isEtcdError(text) && idempotency != Idempotency.NOT_IDEMPOTENT
              ? new RetryDecision(Action.REFUSED, false)
              : retryIfIdempotent(idempotency, !isEtcdError(text));
      default ->
          text.startsWith(NOT_GRPC_PREFIX)
              ? retryIfIdempotent(idempotency, true)
              : new RetryDecision(Action.REFUSED, false);
    };
  }

  /** Whether a member wrote the text, not a proxy on the way to it. */
  public static boolean isEtcdError(String text) {
    return text.startsWith(ETCD_ERROR_PREFIX);
  }

  private static RetryDecision retryIfIdempotent(Idempotency idempotency, boolean isSuspect) {
    return new RetryDecision(
        idempotency == Idempotency.NOT_IDEMPOTENT ? Action.AMBIGUOUS : Action.RETRY, isSuspect);
  }
}
