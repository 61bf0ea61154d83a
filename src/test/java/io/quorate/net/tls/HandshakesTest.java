package io.quorate.net.tls;

import static io.quorate.testkit.Waits.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.sockets.Sockets;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.Cores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests handshakes that compete for turns and threads. The test runs their tasks. */
class HandshakesTest {
  @AutoClose("terminate")
  private static final ActorSystem SYSTEM = ActorSystem.create("handshakes");

  private static final Duration NEVER = Duration.ofHours(1);

  private static TlsContext tls;
  private static ByteString hello;

  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final List<SSLEngine> engines = new CopyOnWriteArrayList<>();

  /** An accepted connection whose client has sent its hello. */
  private record Client(BoundedSourceQueue<ByteString> sends, CompletableFuture<Done> ended) {}

  @BeforeAll
  static void issue(@TempDir Path dir) throws IOException {
    TestAuthority authority = new TestAuthority("ca");
    Path trusted = authority.writeTo(dir.resolve("ca.pem"));
    tls =
        TlsContext.open(
            TestAuthority.mutual(authority.issue(dir.resolve("m"), "m", "127.0.0.1"), trusted));
    ByteBuffer record = ByteBuffer.allocate(1 << 16);
    tls.clientEngine("127.0.0.1", 1).wrap(ByteBuffer.allocate(0), record);
    hello = ByteString.fromByteBuffer(record.flip());
  }

  private SSLEngine engine() {
    SSLEngine engine = tls.serverEngine();
    engines.add(engine);
    return engine;
  }

  private Client connect(Handshakes handshakes) {
    return connect(handshakes, hello);
  }

  private Client connect(Handshakes handshakes, ByteString first) {
    TlsStage stage = new TlsStage(TlsStage.Side.ACCEPTING, this::engine, handshakes, any -> {});
    Flow<ByteString, ByteString, CompletionStage<Done>> server =
        Flow.fromSinkAndSourceMat(Sink.ignore(), Source.<ByteString>maybe(), Keep.left());
    Client client =
        Source.<ByteString>queue(1)
            .viaMat(
                server.join(
                    BidiFlow.<ByteString, ByteString, ByteString, ByteString, NotUsed>fromGraph(
                        stage)),
                (sends, ended) -> new Client(sends, ended.toCompletableFuture()))
            .to(Sink.ignore())
            .run(SYSTEM);
    var unused = client.sends().offer(first);
    return client;
  }

  private static void assertFails(Client client, String reason) {
    assertThat(client.ended())
        .failsWithin(WaitLimit.MAX)
        .withThrowableThat()
        .withMessageContaining(reason);
  }

  @Test
  void clientThatHasLeftGetsNoEngine() throws Exception {
    Handshakes handshakes = new Handshakes(tasks::add, NEVER, NEVER, 1, Long.MAX_VALUE);
    Client first = connect(handshakes);
    Runnable ofFirst = take(tasks);
    Client leaving = connect(handshakes);
    await().until(() -> handshakes.waiting() == 1);
    leaving.sends().complete();
    await().until(() -> handshakes.waiting() == 0);

    connect(handshakes);
    await().until(() -> handshakes.waiting() == 1);
    first.sends().fail(new IOException("reset"));
    await().until(() -> handshakes.waiting() == 0);
    ofFirst.run();
    assertThat(engines).isEmpty();
    take(tasks).run();
    assertThat(engines).hasSize(1);
  }

  @Test
  void anIncompleteHelloTakesNoTurn() {
    Handshakes handshakes =
        new Handshakes(tasks::add, Duration.ofSeconds(1), NEVER, 1, Long.MAX_VALUE);
    Client begun = connect(handshakes, hello.take(1));
    Client almost = connect(handshakes, hello.dropRight(1));
    assertFails(begun, "no TLS handshake within");
    assertFails(almost, "no TLS handshake within");
    assertThat(tasks).isEmpty();
  }

  @Test
  void helloThatStallsAfterItsFirstRecordLosesItsTurn() throws Exception {
    Handshakes handshakes =
        new Handshakes(tasks::add, Duration.ofMillis(100), NEVER, 1, Long.MAX_VALUE);
    int firstBytes = 10;
    ByteString head = hello.take(3).concat(ByteString.fromArray(new byte[] {0, (byte) firstBytes}));
    Client stalled = connect(handshakes, head.concat(hello.drop(head.size()).take(firstBytes)));
    Runnable creation = take(tasks);
    connect(handshakes);
    await().until(() -> handshakes.waiting() == 1);

    creation.run();
    assertFails(stalled, "no TLS handshake within");
    await().until(() -> handshakes.waiting() == 0);
  }

  @Test
  void nothingIsSignedForAClientThatHasLeft() throws Exception {
    Handshakes handshakes = new Handshakes(tasks::add, NEVER, NEVER, 1, Long.MAX_VALUE);
    Client client = connect(handshakes);
    take(tasks).run();
    Runnable signing = take(tasks);
    client.sends().complete();
    assertFails(client, "closed the connection");
    signing.run();
    assertThat(engines.get(0).getHandshakeStatus()).isEqualTo(HandshakeStatus.NEED_TASK);
    MetricsText page = new MetricsText();
    handshakes.writeTo(page);
    assertThat(page.toString()).contains("\nquorate_tls_handshakes_abandoned_total 1\n");
  }

  @Test
  void boundsTheBytesOfThoseThatWait() throws Exception {
    Handshakes handshakes = new Handshakes(tasks::add, NEVER, NEVER, 1, hello.size());
    connect(handshakes);
    take(tasks);
    Client waiting = connect(handshakes);
    await().until(() -> handshakes.waiting() == 1);
    assertFails(connect(handshakes), "too many connections wait");
    assertThat(waiting.ended()).isNotDone();
  }

  @Test
  void onlyTheTimeOfTheClientCounts() throws Exception {
    Duration timeout = Duration.ofMillis(100);
    Handshakes handshakes = new Handshakes(tasks::add, timeout, NEVER, 1, Long.MAX_VALUE);
    Client slow = connect(handshakes);
    Runnable creation = take(tasks);
    Client waiting = connect(handshakes);
    await().until(() -> handshakes.waiting() == 1);
    await().during(timeout.multipliedBy(5)).until(() -> !slow.ended().isDone());
    assertThat(waiting.ended()).isNotDone();

    creation.run();
    take(tasks).run();
    assertFails(slow, "no TLS handshake within");
    take(tasks).run();
    assertThat(engines).hasSize(2);
  }

  @Test
  void timeoutPausesWhileAnAnswerWaitsForAThread() throws Exception {
    Duration timeout = Duration.ofMillis(100);
    Handshakes handshakes = new Handshakes(tasks::add, timeout, NEVER, 1, 0);
    TlsStage stage =
        new TlsStage(
            TlsStage.Side.DIALLING, () -> tls.clientEngine("127.0.0.1", 1), handshakes, any -> {});
    // The echo arrives before the first check, and only a task can find out that it is no answer.
    CompletableFuture<Done> ended =
        Source.<ByteString>maybe()
            .via(BidiFlow.fromGraph(stage).join(Flow.<ByteString>create().detach()))
            .run(SYSTEM)
            .toCompletableFuture();
    take(tasks).run();
    Runnable reading = take(tasks);
    await().during(timeout.multipliedBy(5)).until(() -> !ended.isDone());

    reading.run();
    assertThat(ended).failsWithin(WaitLimit.MAX).withThrowableThat().withMessageContaining("hello");
  }

  @Test
  void answeredHandshakesRunFirstAndThenTheNewest() {
    Handshakes handshakes = new Handshakes(Handshakes.threads("test", 1), NEVER, NEVER, 1, 0);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    List<String> order = new CopyOnWriteArrayList<>();
    handshakes.new Handshake(() -> {}).execute(false, busy::join);
    for (String name : List.of("old", "old answered", "new answered", "new")) {
      handshakes.new Handshake(() -> {}).execute(name.endsWith("answered"), () -> order.add(name));
    }
    busy.complete(null);
    await().until(() -> order.size() == 4);
    assertThat(order).containsExactly("old answered", "new answered", "new", "old");
  }

  @Test
  void newestConnectionGetsTheNextTurn() {
    Handshakes handshakes = new Handshakes(tasks::add, NEVER, NEVER, 1, Long.MAX_VALUE);
    List<String> turns = new ArrayList<>();
    List<Handshakes.Handshake> all = new ArrayList<>();
    for (String name : List.of("running", "old", "new")) {
      Handshakes.Handshake handshake = handshakes.new Handshake(() -> turns.add(name));
      assertThat(handshake.await(1, true)).isTrue();
      all.add(handshake);
    }
    all.get(0).end();
    all.get(2).end();
    assertThat(turns).containsExactly("running", "new", "old");
  }

  @Test
  void clientsUseAllCoresAndDelayNoPeer() {
    int cores = Cores.OF_PROCESS.count();
    AtomicInteger running = new AtomicInteger();
    CompletableFuture<Void> ofPeer = new CompletableFuture<>();
    try {
      for (int i = 0; i < cores; i++) {
        Handshakes.CLIENT.new Handshake(() -> {})
            .execute(
                false,
                () -> {
                  running.incrementAndGet();
                  ofPeer.join();
                });
      }
      await().until(() -> running.get() == cores);
      Handshakes.PEER.new Handshake(() -> {}).execute(false, () -> ofPeer.complete(null));
      assertThat(ofPeer).succeedsWithin(WaitLimit.MAX);
    } finally {
      ofPeer.complete(null);
    }
  }

  @Test
  void refusedDialCreatesNoEngine() throws IOException {
    Handshakes handshakes = new Handshakes(tasks::add, NEVER, NEVER, 1, 0);
    TlsStage stage = new TlsStage(TlsStage.Side.DIALLING, this::engine, handshakes, any -> {});
    try (Socket closedPort = new Socket()) {
      closedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      CompletionStage<Done> ended =
          Source.<ByteString>maybe()
              .via(
                  BidiFlow.fromGraph(stage)
                      .join(Sockets.dial(SYSTEM, closedPort.getLocalSocketAddress(), NEVER)))
              .run(SYSTEM);
      assertThat(ended)
          .failsWithin(WaitLimit.MAX)
          .withThrowableThat()
          .withMessageContaining("connection refused");
    }
    assertThat(tasks).isEmpty();
  }

  @Test
  void aHandshakeThatIsPassedOverEndsAtItsDeadline() {
    // Without a turn, and then with a turn but no thread.
    for (int turns = 0; turns <= 1; turns++) {
      Handshakes handshakes =
          new Handshakes(tasks::add, NEVER, Duration.ofMillis(200), turns, Long.MAX_VALUE);
      assertFails(connect(handshakes), "too many connections wait");
      assertThat(handshakes.waiting()).isZero();
    }
    tasks.forEach(Runnable::run);
    assertThat(engines).isEmpty();
  }
}
