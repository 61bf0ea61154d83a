package io.quorate.server.admission;

import io.quorate.net.grpc.ForwardingReply;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.server.rpc.Rpc;
import java.util.Arrays;

/**
 * The method Range behind the gate of its class. The large response of a long range takes a turn
 * for each part, so that other long ranges get theirs in between.
 *
 * @param longGate the gate of {@code longRanges}
 */
record RangeMethod(
    GatedMethod points,
    GatedMethod shortRanges,
    GatedMethod longRanges,
    Gate longGate,
    RangeRequests ranges,
    Flows flows)
    implements UnaryHandler {
  @Override
  public void call(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws Exception {
    if (RangeRequests.isPoint(array, offset, length)) {
      points.call(context, array, offset, length, reply);
      return;
    }
    long id = RangeRequests.id(array, offset, length);
    byte[] request = Arrays.copyOfRange(array, offset, offset + length);
    ResponsePermit permit =
        new ResponsePermit(
            longGate,
            context.stages(),
            () -> flows.of(context, flows.request(Rpc.RANGE, request, 0, request.length).prefix()));
    (ranges.isLong(id) ? longRanges : shortRanges)
        .call(context, request, 0, length, new Reply(reply, id, permit));
  }

  /** Passes the response on, and learns whether it was long. */
  private final class Reply extends ForwardingReply {
    private final long id;
    private final ResponsePermit permit;

    Reply(UnaryReply reply, long id, ResponsePermit permit) {
      super(reply);
      this.id = id;
      this.permit = permit;
    }

    @Override
    public void ok(FramedMessage message) {
      ranges.remember(id, false);
      super.ok(message);
    }

    @Override
    public ResponseStream stream(Runnable onDrained) {
      ResponseStream out =
          super.stream(() -> {
            ranges.remember(id, permit.isNeeded());
            permit.end();
            onDrained.run();
          });
      return new GatedStream(out, permit);
    }
  }
}
