package io.quorate.server.admission;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.server.rpc.Rpc;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * A unary method behind a gate.
 *
 * @param cost what a request of a given number of bytes costs
 */
record GatedMethod(Rpc rpc, UnaryHandler next, Gate gate, IntToLongFunction cost, Flows flows)
    implements UnaryHandler {
  @Override
  public void call(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws Exception {
    long occupied = cost.applyAsLong(length);
    if (gate.pass(occupied)) {
      begin(occupied, context, array, offset, length, reply);
      return;
    }
    Flows.Request request = flows.request(rpc, array, offset, length);
    if (request.isExempt()) {
      gate.take(occupied);
      begin(occupied, context, array, offset, length, reply);
      return;
    }
    // The array belongs to the transport.
    byte[] copy = Arrays.copyOfRange(array, offset, offset + length);
    long now = context.stages().enter(Stage.ADMISSION);
    gate.enqueue(
        flows.of(context, request.prefix()),
        occupied,
        new Gate.Waiter() {
          @Override
          public void admitted() {
            if (reply.isDone()) {
              gate.leave(occupied);
              reply.fail(EtcdError.CANCELED);
              return;
            }
            context.stages().enter(Stage.PROCESSING);
            try {
              begin(occupied, context, copy, 0, length, reply);
            } catch (Exception | Error e) {
              reply.fail(e);
            }
          }

          @Override
          public void shed(long comeBackNanos) {
            gate.refused().increment();
            reply.pushBack(
                EtcdError.REQUEST_TOO_MANY_REQUESTS, TimeUnit.NANOSECONDS.toMillis(comeBackNanos));
          }
        },
        now);
  }

  /** Handles an admitted call, and gives its room back once nobody waits for the response. */
  private void begin(
      long occupied, RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws Exception {
    try {
      next.call(context, array, offset, length, reply);
    } catch (Exception | Error e) {
      gate.leave(occupied);
      throw e;
    }
    if (reply.isDone()) {
      gate.leave(occupied);
    } else {
      reply.onDone(() -> gate.leave(occupied));
    }
  }
}
