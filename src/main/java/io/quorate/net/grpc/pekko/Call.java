package io.quorate.net.grpc.pekko;

import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;

/** What a service knows of its call, in addition to the request. Thread-safe. */
public interface Call {
  /** The metadata, deadline and peer. */
  RequestContext context();

  /** The size of the encoded request in bytes; 0 if the client streams its requests. */
  int requestBytes();

  /** See {@link io.quorate.net.grpc.UnaryReply#releaseRequest}. */
  default void releaseRequest() {}

  /**
   * Runs {@code action} whenever a response of a stream has been encoded, before the transport
   * reserves its memory. Set it at most once, before the first response.
   */
  default void onEncoded(Runnable action) {}

  /** Whether the call is over: it was answered or cancelled, or its deadline has passed. */
  boolean isDone();

  /**
   * Runs {@code action} once when the call is over, immediately if it is. Set it at most once; it
   * must be short.
   */
  void onDone(Runnable action);

  /**
   * Sends the response to a unary call past the handler, which would hold all of it in memory and
   * copy it. What the service returns to the handler is then ignored.
   *
   * @see io.quorate.net.grpc.UnaryReply#stream
   */
  ResponseStream respondInParts(Runnable onDrained);
}
