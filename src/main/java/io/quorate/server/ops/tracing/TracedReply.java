package io.quorate.server.ops.tracing;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.ForwardingReply;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.UnaryReply;

/** Passes a response on, and ends the spans of the call. */
final class TracedReply extends ForwardingReply {
  private final CallEnd end;

  TracedReply(UnaryReply reply, CallEnd end) {
    super(reply);
    this.end = end;
  }

  @Override
  public void ok(FramedMessage message) {
    end.end(Code.OK);
    super.ok(message);
  }

  @Override
  public ResponseStream stream(Runnable onDrained) {
    ResponseStream parts =
        super.stream(() -> {
          // If the stream was closed, the call has ended already.
          end.end(Code.CANCELLED);
          onDrained.run();
        });
    return new TracedStream(parts, end);
  }

  @Override
  public void fail(Code code, String text) {
    end.end(code);
    super.fail(code, text);
  }

  @Override
  public void pushBack(EtcdError error, long comeBackMillis) {
    end.end(error.code());
    super.pushBack(error, comeBackMillis);
  }
}
