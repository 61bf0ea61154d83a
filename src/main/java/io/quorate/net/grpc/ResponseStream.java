package io.quorate.net.grpc;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;

/**
 * The sending half of a stream: a bounded queue that the connection drains, with many messages in
 * one frame. All methods are thread-safe and do not block. Messages are sent in the order in which
 * {@link #offer} accepted them.
 */
public interface ResponseStream {
  /**
   * Queues a message unless the queue is full or the stream closed. The queue accepts a message of
   * any size while it holds less than {@link GrpcLimits#outboundBytesMax} bytes.
   *
   * @return whether the message was accepted; if not, wait for {@link #onWritable}
   */
  boolean offer(FramedMessage message);

  /** The accepted bytes that the connection has not taken yet, or of a huge message, not sent. */
  long queuedBytes();

  /**
   * Runs {@code action} once the queue has fallen to {@code bytesLow} and accepts a message:
   * immediately on this thread if it has, otherwise later on the connection's thread, so it must be
   * short. A later action replaces one that still waits. No action runs after the stream was
   * closed.
   */
  void onWritable(long bytesLow, Runnable action);

  /**
   * Pauses reading the client's messages until {@link #resumeRequests} was called as often as this,
   * since several parts of a server may have a reason. The current message is still delivered. Then
   * HTTP/2 flow control stops the client.
   */
  void pauseRequests();

  /** Resumes reading after {@link #pauseRequests}. */
  void resumeRequests();

  /** Closes the stream with status OK, after all accepted messages. */
  void close();

  /** Closes the stream with a status, after all accepted messages. */
  void close(EtcdError.Code code, String text);

  /** Closes the stream with one of etcd's errors, after all accepted messages. */
  default void close(EtcdError error) {
    close(error.code(), error.text());
  }

  /** Closes the stream with the status of an exception that its handler has thrown. */
  default void close(Throwable error) {
    EtcdException status = GrpcResponses.statusOf(error, false);
    close(status.code(), status.text());
  }

  /** Whether the stream was closed by the server or cancelled by the client. */
  boolean isClosed();
}
