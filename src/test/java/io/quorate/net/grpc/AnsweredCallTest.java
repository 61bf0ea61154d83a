package io.quorate.net.grpc;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.proto.etcd.KeyValue;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AnsweredCallTest {
  /** Several flow control windows. */
  private static final int RESPONSE_BYTES = 8 << 20;

  /** A callback may refer to the request, which no longer counts once the call is answered. */
  @Test
  void dropsItsCallbackWhileTheResponseWaitsForAWindow() throws IOException {
    CompletableFuture<WeakReference<Object>> answered = new CompletableFuture<>();
    MethodTable.Builder table = MethodTable.builder();
    table.unary(
        "t.T",
        "Large",
        (context, array, offset, length, reply) -> {
          StringBuilder request = new StringBuilder();
          reply.onDone(() -> request.append("done"));
          ByteString value = ByteString.copyFrom(new byte[RESPONSE_BYTES]);
          reply.ok(FramedMessage.of(KeyValue.newBuilder().setValue(value).build()));
          answered.complete(new WeakReference<>(request));
        });
    try (TestServer server = new TestServer(table.build(), new HeapAccount(128 << 20, 0))) {
      TestCall.stream(server.channel(), "t.T/Large").send(new byte[0]).end();
      await().until(answered::isDone);
      await()
          .until(() -> {
            System.gc();
            return answered.join().refersTo(null);
          });
    }
  }
}
