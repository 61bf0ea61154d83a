package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A connection without a socket: calls that end early, and pings. */
class Http2ClientConnectionTest {
  private static final Endpoint MEMBER = Endpoint.parse("http://127.0.0.1:1");

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Http2ClientConnection connection =
      new Http2ClientConnection(
          new IgnoringListener(),
          ChannelSettings.Routing.ENDPOINTS,
          new RequestHeaders(MEMBER, "test"),
          () -> null,
          channel.eventLoop(),
          ClientClock.SYSTEM);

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

  /** Other tests check that the pool of this JVM has no buffer in use. */
  @AfterEach
  void release() {
    channel.finishAndReleaseAll();
  }

  /** A peer port answers so, with headers and body in one packet. */
  @Test
  void dropsTheBodyOfAnAnswerThatIsNotGrpcWithoutALogLine() {
    Logger netty = (Logger) LoggerFactory.getLogger(DefaultHttp2ConnectionDecoder.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    netty.addAppender(log);
    netty.setLevel(Level.INFO);
    try {
      Put put = new Put();
      connection.start(put);
      assertThat(sendsRequests()).isTrue();
      String settings = "000000040000000000";
      String notFound = "0000010104%08x8d".formatted(put.id());
      String body = "0000010001%08x2e".formatted(put.id());
      channel.writeInbound(
          Unpooled.wrappedBuffer(HexFormat.of().parseHex(settings + notFound + body)));
      assertThat(put.end).contains("HTTP status code 404", "it looks like a peer port");
      assertThat(connection.isClosed()).isFalse();
      assertThat(log.list).isEmpty();
    } finally {
      netty.setLevel(null);
      netty.detachAppender(log);
    }
  }

  @Test
  void noticesTheAnswerToAPing() {
    connection.start(new Put());
    assertThat(sendsRequests()).isTrue();
    assertThat(connection.pingIfSilent(0)).isTrue();
    assertThat(connection.isPingUnanswered()).isTrue();
    String settings = "000000040000000000";
    String answer = "000008060100000000" + "00".repeat(8);
    channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(settings + answer)));
    assertThat(connection.isPingUnanswered()).isFalse();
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
                    Timeouts.DEFAULT))) {
      RetryingCall<PutRequest, PutResponse, PutResponse> call =
          new RetryingCall<>(
              client,
              RpcMethods.PUT,
              PutRequest.getDefaultInstance(),
              r -> r,
              RetryingCall.Limit.DURATION,
              sentNanos -> {});
      call.cancel(false);
      call.startOn(null, connection);
      assertThat(sendsRequests()).isFalse();
    }
  }
}
