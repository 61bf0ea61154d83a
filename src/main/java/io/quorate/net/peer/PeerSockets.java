package io.quorate.net.peer;

import io.quorate.net.sockets.ConnectionLimit;
import io.quorate.net.sockets.Sockets;
import io.quorate.net.tls.Handshakes;
import io.quorate.net.tls.PeerAddressCheck;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.tls.TlsStage;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** The sockets of peer connections, with or without TLS. Each TLS connection gets a new engine. */
final class PeerSockets {
  /** Lets a connection overtake those of clients, whose load would otherwise cause elections. */
  static final Attributes PRIORITY = ActorAttributes.dispatcher("quorate.peer-dispatcher");

  private static final int BACKLOG = 128;

  private final ActorSystem system;
  private final TlsContext tls;

  PeerSockets(ActorSystem system, TlsContext tls) {
    this.system = system;
    this.tls = tls;
  }

  /**
   * A connection to {@code url}; the end of one direction ends both.
   *
   * @param onData runs whenever the other side has sent something, be it only for TLS
   */
  Flow<ByteString, ByteString, NotUsed> dial(PeerUrl url, Duration timeout, Runnable onData) {
    Flow<ByteString, ByteString, NotUsed> bytes =
        Sockets.dial(system, url.address(), timeout)
            .map(data -> {
              onData.run();
              return data;
            });
    return url.tls()
        ? bytes.join(tlsLayer(() -> tls.clientEngine(url.host(), url.port())).reversed())
        : bytes;
  }

  /**
   * Listens at {@code endpoint}.
   *
   * @param onAccept gets the host and the bytes of each inbound connection, without its TLS layer
   */
  Sockets.Listener listen(
      PeerTransport.Endpoint endpoint,
      BiConsumer<String, Flow<ByteString, ByteString, NotUsed>> onAccept)
      throws IOException {
    return Sockets.listen(
        system,
        endpoint.address(),
        new Sockets.Options(BACKLOG, true, endpoint.reusePort(), ConnectionLimit.PEER),
        accepted ->
            onAccept.accept(
                accepted.host(), endpoint.tls() ? acceptTls(accepted) : accepted.bytes()));
  }

  /** The plaintext of an inbound connection, which waits until its address has been checked. */
  private Flow<ByteString, ByteString, NotUsed> acceptTls(Sockets.Accepted accepted) {
    CompletableFuture<SSLSession> handshake = new CompletableFuture<>();
    TlsStage stage =
        new TlsStage(
            TlsStage.Side.ACCEPTING, tls::serverEngine, Handshakes.PEER, handshake::complete);
    Flow<ByteString, ByteString, NotUsed> plain =
        accepted.bytes().join(BidiFlow.fromGraph(stage).reversed());
    boolean isUnix = accepted.port() == 0;
    if (isUnix || tls.addressCheck().isEmpty()) {
      return plain;
    }
    PeerAddressCheck address = tls.addressCheck().get();
    return plain.via(
        Flow.lazyCompletionStageFlow(() ->
            handshake
                .thenCompose(session -> address.check(session, accepted.host()))
                .thenApply(passed -> Flow.of(ByteString.class))));
  }

  private static BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> tlsLayer(
      Supplier<SSLEngine> engines) {
    return BidiFlow.fromGraph(
        new TlsStage(TlsStage.Side.DIALLING, engines, Handshakes.PEER, session -> {}));
  }
}
