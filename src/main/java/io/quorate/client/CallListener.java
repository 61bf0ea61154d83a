package io.quorate.client;

import org.jspecify.annotations.Nullable;

/**
 * Observes the unary calls of a client, for metrics and traces. That includes logins, the pages of
 * lists and the calls of recipes, but not the streams of watches and keep-alives.
 *
 * <p>The methods must be thread-safe and must not block. An exception that they throw is logged and
 * does not affect the call.
 */
@FunctionalInterface
public interface CallListener {
  /**
   * A call begins. Runs on the thread that makes the call.
   *
   * @param method the full name of the gRPC method, such as {@code etcdserverpb.KV/Range}
   */
  Call onStart(String method);

  /** Observes one call. Its methods usually run on an I/O thread of the client. */
  @FunctionalInterface
  interface Call {
    /** The attempt on {@code endpoint} has failed for {@code reason}, and the call is retried. */
    default void onRetry(String endpoint, String reason) {}

    /**
     * The call has ended. Runs once, before the dependent stages of the call.
     *
     * @param failure null after a response; otherwise a {@link ClientException}, or a {@link
     *     java.util.concurrent.CancellationException} if the caller cancelled
     */
    void onEnd(@Nullable Throwable failure);
  }
}
