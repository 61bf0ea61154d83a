package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.WaitLimit;
import io.quorate.testkit.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.ExplicitlyTriggeredScheduler;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.duration.FiniteDuration;

/** Connects two stages by a flow that splits the data at random places. */
class TlsStageTest {
  private static final int BYTES = Scale.of(400_000, 3_000_000);

  @TempDir Path dir;

  @AutoClose("terminate")
  private final ActorSystem system = ActorSystem.create("tls");

  private final Random random = new Random(1);
  private TlsContext tlsContext;

  @BeforeEach
  void issue() throws Exception {
    TestAuthority authority = new TestAuthority("ca");
    Path trusted = authority.writeTo(dir.resolve("ca.pem"));
    tlsContext =
        TlsContext.open(
            TestAuthority.mutual(authority.issue(dir.resolve("m"), "m", "127.0.0.1"), trusted));
  }

  private BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> stage(
      Supplier<SSLEngine> engines) {
    return BidiFlow.fromGraph(
        new TlsStage(
            engines.get().getUseClientMode() ? TlsStage.Side.DIALLING : TlsStage.Side.ACCEPTING,
            engines,
            Handshakes.CLIENT,
            session -> {}));
  }

  private Supplier<SSLEngine> dialling(String... versions) {
    return () -> {
      SSLEngine engine = tlsContext.clientEngine("127.0.0.1", 1);
      if (versions.length > 0) {
        engine.setEnabledProtocols(versions);
      }
      return engine;
    };
  }

  /** The variable spares javac 17 a nested inference, which fails in some runs. */
  private static Flow<ByteString, ByteString, NotUsed> echoThrough(TlsStage stage) {
    BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> tls =
        BidiFlow.fromGraph(stage);
    return Flow.of(ByteString.class).join(tls);
  }

  /** A server that replies without TLS to who speaks without it, and does not create an engine. */
  @Test
  void passesPlainTextWhereItIsAllowed() throws Exception {
    TlsStage either =
        new TlsStage(
            TlsStage.Side.ACCEPTING_PLAIN_TOO,
            () -> {
              throw new AssertionError("an engine for plain text");
            },
            Handshakes.CLIENT,
            session -> {});
    ByteString said = some(BYTES);
    Flow<ByteString, ByteString, NotUsed> server = echoThrough(either);
    CompletionStage<ByteString> received =
        Source.single(ByteString.fromString("GET "))
            .concat(pieces(said))
            .via(server)
            .runFold(ByteString.emptyByteString(), ByteString::concat, system);
    assertThat(get(received)).isEqualTo(ByteString.fromString("GET ").concat(said));
  }

  @Test
  void reportsTheSessionWherePlainTextIsAllowed() throws Exception {
    AtomicReference<String> protocol = new AtomicReference<>();
    TlsStage either =
        new TlsStage(
            TlsStage.Side.ACCEPTING_PLAIN_TOO,
            tlsContext::serverEngine,
            Handshakes.CLIENT,
            session -> protocol.set(session.getProtocol()));
    Flow<ByteString, ByteString, NotUsed> echo = echoThrough(either);
    ByteString said = some(BYTES);
    CompletionStage<ByteString> received =
        pieces(said)
            .concat(Source.maybe())
            .via(stage(dialling()).join(echo))
            .scan(ByteString.emptyByteString(), ByteString::concat)
            .takeWhile(all -> all.size() < BYTES, true)
            .runWith(Sink.last(), system);
    assertThat(get(received)).isEqualTo(said);
    assertThat(protocol.get()).isEqualTo("TLSv1.3");
  }

  /** Splits each element at a random place. */
  private Flow<ByteString, ByteString, NotUsed> fragment() {
    return Flow.of(ByteString.class)
        .mapConcat(bytes -> {
          int at = random.nextInt(bytes.size() + 1);
          return List.of(bytes.take(at), bytes.drop(at));
        })
        .filter(bytes -> !bytes.isEmpty());
  }

  /**
   * The first {@code bytes} that the client receives from a server with the flow {@code answer}.
   */
  private CompletionStage<ByteString> receivedByClient(
      Supplier<SSLEngine> client,
      Source<ByteString, ?> said,
      Flow<ByteString, ByteString, NotUsed> answer,
      int bytes) {
    Flow<ByteString, ByteString, NotUsed> server = answer.join(stage(tlsContext::serverEngine));
    BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> wire =
        BidiFlow.fromFlows(fragment(), fragment());
    return said.via(stage(client).atop(wire).join(server))
        .scan(ByteString.emptyByteString(), ByteString::concat)
        .takeWhile(all -> all.size() < bytes, true)
        .toMat(Sink.last(), Keep.right())
        .run(system);
  }

  private static ByteString get(CompletionStage<ByteString> stage) throws Exception {
    return stage.toCompletableFuture().get(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  private ByteString some(int bytes) {
    byte[] content = new byte[bytes];
    random.nextBytes(content);
    return ByteString.fromArray(content);
  }

  private Source<ByteString, NotUsed> pieces(ByteString all) {
    return Source.single(all)
        .mapConcat(bytes -> {
          List<ByteString> pieces = new ArrayList<>();
          ByteString left = bytes;
          while (!left.isEmpty()) {
            int size = Math.min(left.size(), 1 + random.nextInt(100_000));
            pieces.add(left.take(size));
            left = left.drop(size);
          }
          return pieces;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void deliversAllBytesHoweverTheyAreFragmented(String version) throws Exception {
    ByteString all = some(BYTES);
    // In TLS 1.2, close_notify ends both directions.
    Source<ByteString, ?> said = pieces(all).concat(Source.maybe());
    assertThat(get(receivedByClient(dialling(version), said, Flow.of(ByteString.class), BYTES)))
        .isEqualTo(all);
  }

  @Test
  void serverMaySendAndCloseAtOnce() throws Exception {
    ByteString all = some(BYTES);
    Flow<ByteString, ByteString, NotUsed> ending =
        Flow.fromSinkAndSource(Sink.ignore(), Source.single(all));
    assertThat(get(receivedByClient(dialling(), Source.maybe(), ending, Integer.MAX_VALUE)))
        .isEqualTo(all);
  }

  @Test
  void flushesBeforeClosing() throws Exception {
    ByteString all = some(BYTES);
    Flow<ByteString, ByteString, CompletionStage<ByteString>> server =
        Flow.fromSinkAndSourceMat(
            Sink.fold(ByteString.emptyByteString(), ByteString::concat),
            Source.<ByteString>maybe(),
            Keep.left());
    CompletionStage<ByteString> received =
        pieces(all)
            .viaMat(
                server.join(stage(tlsContext::serverEngine)).join(stage(dialling()).reversed()),
                Keep.right())
            .to(Sink.ignore())
            .run(system);
    assertThat(get(received)).isEqualTo(all);
  }

  @Test
  void reportsWhyTheHandshakeFailed() {
    TlsContext untrusting = TlsContext.none();
    CompletionStage<ByteString> received =
        receivedByClient(
            () -> untrusting.clientEngine("127.0.0.1", 1),
            Source.maybe(),
            Flow.of(ByteString.class),
            Integer.MAX_VALUE);
    assertThatThrownBy(() -> get(received))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(SSLException.class)
        .hasMessageContaining("unknown authority");
  }

  /** What a server receives from a client that sends {@code received}, and then nothing more. */
  private CompletionStage<List<ByteString>> receivedByServer(Source<ByteString, ?> received) {
    Flow<ByteString, ByteString, CompletionStage<List<ByteString>>> server =
        Flow.fromSinkAndSourceMat(Sink.<ByteString>seq(), Source.<ByteString>maybe(), Keep.left());
    return received
        .viaMat(server.join(stage(tlsContext::serverEngine)), Keep.right())
        .to(Sink.ignore())
        .run(system);
  }

  @Test
  void refusesPlaintext() {
    ByteString plain = ByteString.fromString("GET / HTTP/1.1\r\n\r\n");
    assertThat(receivedByServer(Source.single(plain).concat(Source.maybe())))
        .failsWithin(WaitLimit.MAX)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(SSLException.class);
  }

  @Test
  void reportsAConnectionClosedDuringTheHandshake() {
    assertThat(receivedByServer(Source.single(ByteString.fromArray(new byte[] {22, 3, 1}))))
        .failsWithin(WaitLimit.MAX)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("closed the connection during the TLS handshake");
    assertThat(receivedByServer(Source.empty())).succeedsWithin(WaitLimit.MAX);
  }

  @Test
  void anEstablishedConnectionOutlivesTheDeadlineOfItsHandshake() throws Exception {
    echoesAnHourLater(true);
    echoesAnHourLater(false);
  }

  private void echoesAnHourLater(boolean isTls) throws Exception {
    ActorSystem manual =
        ActorSystem.create(
            "manual",
            ConfigFactory.parseMap(
                Map.of(
                    "pekko.scheduler.implementation",
                    ExplicitlyTriggeredScheduler.class.getName())));
    try {
      TlsStage either =
          new TlsStage(
              TlsStage.Side.ACCEPTING_PLAIN_TOO,
              tlsContext::serverEngine,
              Handshakes.CLIENT,
              session -> {});
      Flow<ByteString, ByteString, NotUsed> echo = echoThrough(either);
      var ends =
          Source.<ByteString>queue(1)
              .via(isTls ? stage(dialling()).join(echo) : echo)
              .toMat(Sink.queue(), Keep.both())
              .run(manual);
      ByteString said = ByteString.fromString("GET ");
      for (int i = 0; i < 2; i++) {
        var unused = ends.first().offer(said);
        assertThat(get(ends.second().pull().thenApply(next -> next.orElseThrow()))).isEqualTo(said);
        ((ExplicitlyTriggeredScheduler) manual.scheduler())
            .timePasses(new FiniteDuration(1, TimeUnit.HOURS));
      }
    } finally {
      manual.terminate();
    }
  }
}
