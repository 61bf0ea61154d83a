package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream to one member. It ends once and is never reopened; its owner knows where to resume.
 * Thread-safe.
 *
 * @param <Q> the type of requests
 * @param <A> the type of responses
 */
public interface GrpcStream<Q extends MessageLite, A extends MessageLite> {
  /**
   * Receives the events of a stream. All methods run on the first I/O thread of the client, one
   * after the other.
   */
  abstract class Receiver<Q extends MessageLite, A extends MessageLite> {
    /** The stream is open: requests can be sent. No message comes before this. */
    public abstract void onOpen(GrpcStream<Q, A> stream);

    /** Receives one of the requested messages. */
    public abstract void onMessage(GrpcStream<Q, A> stream, A message);

    /** The stream has ended: nothing can be received or sent. */
    public abstract void onEnd(GrpcStream<Q, A> stream, Code code, String text);
  }

  /** Whether the stream was opened. */
  boolean isOpen();

  /**
   * Sends a request. It is buffered if the connection cannot take it, so check {@link #isReady()}
   * first.
   */
  void send(Q message);

  /** Whether at most a small part of what was sent is still buffered. */
  boolean isReady();

  /** Half-closes the stream: no request follows. */
  void halfClose();

  /** Requests {@code count} more messages. */
  void request(int count);

  /** Cancels the stream; {@link Receiver#onEnd} gets {@code why}. */
  void cancel(String why);

  /**
   * Suspects the member and cancels the stream because a response is late, unless a new stream
   * would only wait longer: earlier responses are still arriving, all links are slow, or the
   * connection to the only ready member is congested. Call it repeatedly while the response is
   * missing.
   */
  void cancelIfStalled(String why);

  /** The auth token that the stream carries, if any. */
  @Nullable String token();

  /** Reports that the member did not serve this stream well. */
  void suspect(String why);

  /** Reports that the member is behind a revision that the client has seen. */
  void verifyStore();

  /** Probes the member; if it does not respond, the stream ends. */
  void probe();
}
