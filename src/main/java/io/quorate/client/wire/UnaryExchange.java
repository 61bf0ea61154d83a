package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import org.jspecify.annotations.Nullable;

/**
 * An exchange of one request for one response. Its callbacks run on the event loop of its
 * connection.
 */
abstract class UnaryExchange<Q extends MessageLite, A extends MessageLite> extends Exchange<Q, A> {
  private final Q request;
  private @Nullable A response;

  UnaryExchange(RpcMethod<Q, A> method, Q request) {
    super(method);
    this.request = request;
    deframer().request(Integer.MAX_VALUE);
  }

  @Override
  final Q request() {
    return request;
  }

  @Override
  final void onMessage(A message) {
    response = message;
  }

  @Override
  final void onEnd(Code code, String text, boolean isUnprocessed) {
    A received = response;
    if (code != Code.OK) {
      onFailure(code, text, isUnprocessed);
    } else if (received == null) {
      onFailure(Code.INTERNAL, "the response has no message", isUnprocessed);
    } else {
      onResponse(received);
    }
  }

  /** The server has responded with status OK. */
  abstract void onResponse(A received);

  /** The exchange has failed; the arguments are those of {@link #onEnd}. */
  abstract void onFailure(Code code, String text, boolean isUnprocessed);
}
