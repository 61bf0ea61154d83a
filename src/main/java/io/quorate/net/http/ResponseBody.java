package io.quorate.net.http;

import org.jspecify.annotations.Nullable;

/**
 * The body of a response that is produced while it is sent. The connection takes each part when the
 * client has read enough of the earlier ones. Thread-safe.
 */
public interface ResponseBody {
  /** Sets what {@link #poll} and {@link #pollEnd} need once they have returned null. */
  void attach(Runnable wake);

  /**
   * The head of the response, or null if it depends on a part that is still to come. Called until
   * it is known, before {@link #poll}.
   *
   * @param preset the head that the response was started with
   */
  default @Nullable HeaderFields pollHead(HeaderFields preset) {
    return preset;
  }

  /** The next part, which is not empty, or null if there is none yet. */
  @Nullable BodyPart poll();

  /**
   * After {@link #poll} returned null: the trailers if the body is complete, else null. {@link
   * HeaderFields#NONE} ends a body without trailers.
   */
  @Nullable HeaderFields pollEnd();

  /** Whether the response was given up, so that its stream is to be reset. */
  boolean isAborted();

  /** Whether the client's data is to wait. Flow control then stops the client. */
  boolean isRequestPaused();

  /** The exchange is over, regularly or not: the connection takes no more parts. */
  void cancel();
}
