package io.quorate.server.admission;

import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.server.rpc.Rpc;

/**
 * The method RangeStream, whose response takes a turn for each part once it is long.
 *
 * @param gate the gate of long ranges
 */
record RangeStreamMethod(StreamMethod next, Gate gate, Flows flows) implements StreamMethod {
  @Override
  public StreamHandler open(RequestContext context, ResponseStream out) {
    return new Handler(context, out);
  }

  private final class Handler implements StreamHandler {
    private final ResponsePermit permit;
    private final StreamHandler handler;
    private volatile String prefix = "";

    Handler(RequestContext context, ResponseStream out) {
      this.permit = new ResponsePermit(gate, context.stages(), () -> flows.of(context, prefix));
      this.handler = next.open(context, new GatedStream(out, permit));
    }

    @Override
    public void onMessage(byte[] message) throws Exception {
      prefix = flows.request(Rpc.RANGE_STREAM, message, 0, message.length).prefix();
      handler.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      handler.onHalfClose();
    }

    @Override
    public void onCancel() {
      permit.end();
      handler.onCancel();
    }
  }
}
