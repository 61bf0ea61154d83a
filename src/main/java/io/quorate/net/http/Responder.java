package io.quorate.net.http;

import io.quorate.platform.threads.ConnectionGuard;
import org.jspecify.annotations.Nullable;

/**
 * Takes the response to a request, from any thread. Only the first one is sent. Its memory is freed
 * when the exchange is over.
 */
public interface Responder {
  /** The memory that the response holds. */
  StreamMemory memory();

  /** The guard of the connection. */
  ConnectionGuard guard();

  /**
   * Holds one message of the request after the other until it is complete. For the reader of the
   * request.
   */
  PartialMessage partialMessage();

  /**
   * Takes back the end of the data that the reader was just given, because the request was paused.
   *
   * @return false if that is not possible; then the reader must read on
   */
  default boolean putBack(byte[] array, int from, int to) {
    return false;
  }

  /**
   * Sends a whole response.
   *
   * @param body null if it is empty; its length was reserved in {@link #memory}
   * @param trailers null if there are none
   * @return whether it is the first answer; if not, it is ignored
   */
  boolean respond(HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers);

  /**
   * Starts a response whose body follows.
   *
   * @return whether it is the first answer; if not, {@code body} is cancelled
   */
  boolean stream(HeaderFields head, ResponseBody body);
}
