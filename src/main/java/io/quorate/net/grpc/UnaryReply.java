package io.quorate.net.grpc;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;

/**
 * Takes the response to a unary call. Only the first one is sent, later ones are ignored, since the
 * call may have timed out in the meantime. All methods are thread-safe and do not block.
 */
public interface UnaryReply {
  /** Sends a message with status OK. */
  void ok(FramedMessage message);

  /**
   * Sends one message in parts, the prefix first, and then a status. This counts as the response;
   * report later errors with {@link ResponseStream#close}. The parts are not charged to the heap
   * account, since none may be refused: the handler claims what they hold, until {@code onDrained}.
   *
   * @param onDrained runs once, on any thread, when less than 32 KiB of the response remain in
   *     memory: it was sent, or the client has disconnected or does not read. It must be short. It
   *     may run before this method returns; then the stream is closed
   */
  ResponseStream stream(Runnable onDrained);

  /**
   * The request takes {@code bytes} more than its size, since it is decoded.
   *
   * @throws EtcdException "too many requests" if there is no room for that
   */
  default void reserveForRequest(long bytes, EtcdError hopeless) {}

  /** The handler keeps nothing of the request that it has not claimed itself. */
  default void releaseRequest() {}

  /** Fails the call with a status. */
  void fail(EtcdError.Code code, String text);

  /**
   * Refuses the call for the moment.
   *
   * @param comeBackMillis after how long the client may try again: gRPC's server pushback
   */
  default void pushBack(EtcdError error, long comeBackMillis) {
    fail(error);
  }

  /** Fails the call with one of etcd's errors. */
  default void fail(EtcdError error) {
    fail(error.code(), error.text());
  }

  /** Fails the call with the status of {@code error}. */
  default void fail(EtcdException error) {
    fail(error.code(), error.text());
  }

  /** Fails the call with the status of an exception that its handler has thrown. */
  default void fail(Throwable error) {
    fail(GrpcResponses.statusOf(error, true));
  }

  /**
   * Whether nobody waits for the response any more: it was sent, the deadline has passed, or the
   * client has cancelled the call.
   */
  boolean isDone();

  /** The status of a call that {@link #isDone} although its handler has not responded. */
  default EtcdError.Code abandonedWith() {
    return EtcdError.Code.CANCELLED;
  }

  /**
   * Runs {@code action} once when {@link #isDone} becomes true, at once if it is. Set it at most
   * once; it must be short.
   */
  void onDone(Runnable action);
}
