package io.quorate.net.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.PartialMessage;
import io.quorate.net.http.Responder;
import io.quorate.net.http.ResponseBody;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.threads.ConnectionGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a handler sees when several events of its stream are concurrent. */
class StreamingServerCallTest {
  private final RequestDispatcher.ServerState shared =
      new RequestDispatcher.ServerState(GrpcLimits.defaults(), new PendingCalls(sweep -> {}));
  private final List<String> events = new ArrayList<>();

  private StreamingServerCall open(Runnable duringMessage) {
    StreamMethod method =
        (context, out) ->
            new StreamHandler() {
              @Override
              public void onMessage(byte[] message) {
                events.add("message");
                duringMessage.run();
                events.add("done");
              }

              @Override
              public void onHalfClose() {
                events.add("half");
              }

              @Override
              public void onCancel() {
                events.add("cancel");
              }
            };
    MethodTable table = MethodTable.builder().bidiStream("t.T", "Talk", method).build();
    RequestContext context = RequestContext.of("/t.T/Talk", Map.of());
    HeapHolder holder = HeapHolder.unlimited();
    Responder exchange = new Unanswered(new StreamMemory(holder), new PartialMessage(holder));
    StreamingServerCall call =
        new StreamingServerCall(
            shared,
            exchange,
            context,
            table.find("/t.T/Talk"),
            new MessageDeframer(100, "", exchange.partialMessage()));
    call.open();
    return call;
  }

  private record Unanswered(StreamMemory memory, PartialMessage partialMessage)
      implements Responder {
    @Override
    public ConnectionGuard guard() {
      return ConnectionGuard.detached();
    }

    @Override
    public boolean respond(HeaderFields head, BodyPart body, HeaderFields trailers) {
      return false;
    }

    @Override
    public boolean stream(HeaderFields head, ResponseBody body) {
      return false;
    }
  }

  private static void receive(StreamingServerCall call, byte[] bytes) {
    call.onData(bytes, 0, bytes.length);
  }

  @Test
  void aCancellationWaitsForTheCurrentMessage() {
    StreamingServerCall[] call = new StreamingServerCall[1];
    call[0] = open(() -> call[0].out().cancel());
    receive(call[0], RawHttp2.grpc(0, new byte[1]));
    call[0].onEnd();
    assertThat(events).containsExactly("message", "done", "cancel");
    assertThat(shared.streams()).isEmpty();
  }

  @Test
  void aStopWaitsForTheCurrentMessage() {
    StreamingServerCall[] call = new StreamingServerCall[1];
    call[0] = open(() -> call[0].stop());
    receive(call[0], RawHttp2.grpc(0, new byte[1]));
    assertThat(events).containsExactly("message", "done", "cancel");
    assertThat(call[0].out().pollStatus())
        .isEqualTo(new ResponseQueue.Status(EtcdError.STOPPED.code(), EtcdError.STOPPED.text()));
  }

  @Test
  void onlyTheEndFollowsACloseByTheHandler() {
    StreamingServerCall[] call = new StreamingServerCall[1];
    call[0] = open(() -> call[0].out().close());
    byte[] one = RawHttp2.grpc(0, new byte[1]);
    byte[] two = new byte[one.length * 2];
    System.arraycopy(one, 0, two, 0, one.length);
    System.arraycopy(one, 0, two, one.length, one.length);
    receive(call[0], two);
    call[0].onEnd();
    call[0].out().cancel();
    assertThat(events).containsExactly("message", "done", "cancel");
  }
}
