package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.WaitLimit;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestMessages;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.TestStreamHandler;
import io.quorate.proto.etcd.PutRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One stream between the client and the server that carries more bytes than an int counts. */
@Tag("slow")
class LongStreamTest {
  private static final int MESSAGE_BYTES = 256 << 10;
  private static final long STREAM_BYTES = Integer.MAX_VALUE + (16L << 20);
  private static final RpcMethod<PutRequest, PutRequest> ECHO =
      RpcMethod.of("t.T/Echo", RpcMethod.Idempotency.ANY_ENDPOINT, PutRequest.parser());

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private final class Recorder extends GrpcStream.Receiver<PutRequest, PutRequest> {
    @Override
    public void onOpen(GrpcStream<PutRequest, PutRequest> stream) {
      events.add("open");
    }

    @Override
    public void onMessage(GrpcStream<PutRequest, PutRequest> stream, PutRequest message) {
      events.add(message.getValue().size() + " bytes");
    }

    @Override
    public void onEnd(GrpcStream<PutRequest, PutRequest> stream, Code code, String text) {
      events.add(text);
    }
  }

  private void expect(String event) throws InterruptedException {
    assertThat(events.poll(WaitLimit.MAX.toMillis(), TimeUnit.MILLISECONDS)).isEqualTo(event);
  }

  @Test
  void refillsTheLargestWindowInBothDirections() throws Exception {
    MethodTable echo =
        MethodTable.builder()
            .bidiStream(
                "t.T",
                "Echo",
                (call, out) ->
                    new TestStreamHandler(out, each -> out.offer(TestMessages.framed(each))))
            .build();
    PutRequest message =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[MESSAGE_BYTES])).build();
    try (TestServer server = new TestServer(echo);
        GrpcChannel channel =
            GrpcChannel.open(
                new ChannelSettings(
                    List.of(Endpoint.parse("127.0.0.1:" + server.port())),
                    TlsSettings.DEFAULT,
                    Optional.empty(),
                    ChannelSettings.Timeouts.DEFAULT))) {
      GrpcStream<PutRequest, PutRequest> stream = channel.stream(ECHO, new Recorder());
      channel.open(stream);
      expect("open");
      for (long sent = 0; sent < STREAM_BYTES; sent += MESSAGE_BYTES) {
        stream.request(1);
        stream.send(message);
        expect(MESSAGE_BYTES + " bytes");
      }
    }
  }
}
