package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls that are cancelled just before they are sent. */
class CancelledCallTest {
  private static final Endpoint MEMBER = Endpoint.parse("http://127.0.0.1:1");

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Http2ClientConnection connection =
      new Http2ClientConnection(
          new IgnoringListener(), new RequestHeaders(MEMBER), () -> null, channel.eventLoop());

  private static final class IgnoringListener implements Http2ClientConnection.Listener {
    @Override
    public void onReady(Http2ClientConnection connection) {}

    @Override
    public void onDraining(Http2ClientConnection connection) {}

    @Override
    public void onClosed(Http2ClientConnection connection, String why) {}
  }

  private static final class Put extends UnaryExchange<PutRequest, PutResponse> {
    String end = "";

    Put() {
      super(RpcMethods.PUT, PutRequest.getDefaultInstance());
    }

    @Override
    void onResponse(PutResponse received) {}

    @Override
    void onFailure(Code code, String text, boolean isUnprocessed) {
      end = code + " " + text + " " + isUnprocessed;
    }
  }

  @BeforeEach
  void connect() {
    connection.install(channel);
    connection.onSettings();
    channel.flushOutbound();
    channel.releaseOutbound();
  }

  private boolean sendsRequests() {
    channel.runPendingTasks();
    return channel.releaseOutbound();
  }

  @Test
  void aConnectionSendsNoExchangeThatIsCancelledBeforeItStarts() {
    connection.start(new Put());
    assertThat(sendsRequests()).isTrue();
    Put cancelled = new Put();
    connection.cancel(cancelled, "too late");
    connection.start(cancelled);
    assertThat(cancelled.end).isEqualTo("cancelled too late true");
    assertThat(sendsRequests()).isFalse();
  }

  @Test
  void aCallSendsNoAttemptAfterItsCancellation() throws Exception {
    // The client connects to a socket that never answers.
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        GrpcChannel client =
            GrpcChannel.open(
                new ChannelSettings(
                    List.of(Endpoint.parse("http://127.0.0.1:" + silent.getLocalPort())),
                    TlsSettings.DEFAULT,
                    Optional.empty(),
                    Timeouts.DEFAULT,
                    false,
                    1))) {
      RetryingCall<PutRequest, PutResponse, PutResponse> call =
          new RetryingCall<>(
              client,
              RpcMethods.PUT,
              PutRequest.getDefaultInstance(),
              r -> r,
              1_000_000_000L,
              () -> {});
      call.cancel(false);
      call.startOn(null, connection);
      assertThat(sendsRequests()).isFalse();
    }
  }
}
