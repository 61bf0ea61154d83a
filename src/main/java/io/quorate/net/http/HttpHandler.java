package io.quorate.net.http;

/** Handles the requests of a port. */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Begins with a request, whose body the returned reader gets. Called on the connection's thread,
   * so it must not block. Answer through {@code out}, at once or later from any thread.
   */
  RequestReader handle(RequestHead head, Responder out);

  /**
   * Whether a request that asks for a web socket gets one. {@link #handle} then reads the client's
   * messages as lines, and each line of the response becomes a message. Otherwise the wish is
   * ignored, as HTTP demands.
   */
  default boolean acceptsWebSocket(RequestHead head) {
    return false;
  }

  /** The largest frame of a web socket that {@link #acceptsWebSocket} has allowed, in bytes. */
  default int frameBytesMax() {
    return 0;
  }

  /**
   * Whether new connections are closed unanswered, except for HTTP/1 requests that are {@link
   * #isForOperators} and for HTTP/2 with {@link io.quorate.base.Redirects#DIRECT_SETTING}.
   */
  default boolean isWithdrawn() {
    return false;
  }

  /**
   * Whether clients of HTTP/2 that wait for the server's settings do not get them yet, so that a
   * client of gRPC uses its other endpoints. {@link HttpServer#greet} must follow the change.
   */
  default boolean isStarting() {
    return false;
  }

  /** Whether a request is for health checks, metrics or the like. */
  default boolean isForOperators(RequestHead head) {
    return false;
  }
}
