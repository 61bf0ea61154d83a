package io.quorate.server.ops.tracing;

import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.ForwardingStream;
import io.quorate.net.grpc.ResponseStream;

/** Passes responses on, and ends the span of the call with their stream. */
final class TracedStream extends ForwardingStream {
  private final CallEnd end;

  TracedStream(ResponseStream out, CallEnd end) {
    super(out);
    this.end = end;
  }

  @Override
  public void close(Code code, String text) {
    end.end(code);
    super.close(code, text);
  }
}
