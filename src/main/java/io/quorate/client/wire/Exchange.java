package io.quorate.client.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.framing.ResponseDeframer;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call on one HTTP/2 stream: a request or several, a response or several. It is used once.
 * All its callbacks run on the thread of its connection.
 *
 * @param <Q> the type of requests
 * @param <A> the type of responses
 */
abstract class Exchange<Q extends MessageLite, A extends MessageLite> {
  private final RpcMethod<Q, A> method;
  private final ResponseDeframer deframer = new ResponseDeframer();
  private final AtomicInteger unsentBytes = new AtomicInteger();
  private volatile @Nullable String token;
  private @Nullable PendingEnd pendingEnd;
  private int id;
  private boolean isOver;
  private boolean hasReceived;
  private long receivedNanos;

  /** The end of the stream, held back until all messages before it are delivered. */
  private record PendingEnd(Code code, String text, boolean isUnprocessed) {}

  Exchange(RpcMethod<Q, A> method) {
    this.method = method;
  }

  final RpcMethod<Q, A> method() {
    return method;
  }

  /**
   * The only request, which half-closes the stream; null if requests are sent later, one by one.
   */
  abstract @Nullable Q request();

  /** The exchange was handed to the connection. */
  void onStart() {}

  /** Whether it must not be sent any more. Its cancellation follows. */
  boolean isAbandoned() {
    return false;
  }

  /** Part of a response has arrived; called before its messages are delivered. */
  void onData(long nowNanos) {}

  /** Receives one of the requested messages. */
  abstract void onMessage(A message);

  /**
   * The exchange has ended; no message follows.
   *
   * @param code OK only if the server sent that status
   * @param isUnprocessed whether the server certainly did not process the request
   */
  abstract void onEnd(Code code, String text, boolean isUnprocessed);

  /** The auth token that the exchange carries, if any; known once it has started. Thread-safe. */
  final @Nullable String token() {
    return token;
  }

  /** How many bytes wait to be written to the socket. Thread-safe. */
  final int unsentBytes() {
    return unsentBytes.get();
  }

  // For the connection, on its thread.

  final void addUnsentBytes(int bytes) {
    unsentBytes.addAndGet(bytes);
  }

  final void received(long nowNanos) {
    hasReceived = true;
    receivedNanos = nowNanos;
    onData(nowNanos);
  }

  final boolean hasReceivedSince(long nanos) {
    return hasReceived && receivedNanos - nanos > 0;
  }

  /** The size of the only request, while the server may not have all of it. */
  final int unconfirmedBytes() {
    Q request = request();
    return request == null || hasReceived ? 0 : request.getSerializedSize();
  }

  final int id() {
    return id;
  }

  final void started(int streamId, @Nullable String authToken) {
    id = streamId;
    token = authToken;
    onStart();
  }

  final boolean isOver() {
    return isOver;
  }

  final ResponseDeframer deframer() {
    return deframer;
  }

  final void parseMessage(byte[] bytes) {
    try {
      onMessage(method.parse(bytes));
    } catch (InvalidProtocolBufferException e) {
      end(Code.INTERNAL, "a response cannot be parsed: " + e.getMessage(), false);
    }
  }

  /**
   * The server has ended the exchange; reported after the messages that arrived before and are not
   * delivered yet.
   */
  final void endAfterMessages(Code code, String text, boolean isUnprocessed) {
    if (deframer.hasUndelivered()) {
      pendingEnd = new PendingEnd(code, text, isUnprocessed);
    } else {
      end(code, text, isUnprocessed);
    }
  }

  /** Reports an end that was held back, once all messages are delivered. */
  final void endIfDelivered() {
    PendingEnd pending = pendingEnd;
    if (pending != null && !deframer.hasUndelivered()) {
      end(pending.code(), pending.text(), pending.isUnprocessed());
    }
  }

  /** Whether the server has ended the exchange, and that is not reported yet. */
  final boolean isEndPending() {
    return pendingEnd != null;
  }

  final void end(Code code, String text, boolean isUnprocessed) {
    if (!isOver) {
      isOver = true;
      onEnd(code, text, isUnprocessed);
    }
  }
}
