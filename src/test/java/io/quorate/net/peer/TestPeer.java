package io.quorate.net.peer;

import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.core.raft.Message;
import io.quorate.net.tls.TlsContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/** A member that records all messages and events. */
final class TestPeer implements LinkListener, AutoCloseable {
  static final long CLUSTER = 0xc1;

  /** No timeout expires, however long a busy machine takes. */
  static final LinkTiming PATIENT =
      timing(Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(1));

  /** A received request. */
  record ReceivedRequest(long from, int kind, Bytes request) {}

  /** A received transfer. */
  record ReceivedTransfer(long from, Bytes header, Source<Bytes, NotUsed> chunks) {}

  final long id;
  final ConcurrentLinkedQueue<Message> messages = new ConcurrentLinkedQueue<>();
  final ConcurrentLinkedQueue<String> events = new ConcurrentLinkedQueue<>();
  final Set<Long> banned = ConcurrentHashMap.newKeySet();
  final PeerTransport links;
  private final boolean tls;
  volatile long incarnation;
  volatile Function<ReceivedRequest, CompletionStage<Bytes>> answer =
      asked -> CompletableFuture.completedFuture(asked.request());
  volatile Function<ReceivedTransfer, CompletionStage<Bytes>> receive =
      transfer -> CompletableFuture.failedFuture(new IllegalStateException("unexpected transfer"));

  TestPeer(ActorSystem system, long id) {
    this(system, CLUSTER, id, 0, PATIENT);
  }

  TestPeer(ActorSystem system, long cluster, long id, int port, LinkTiming timing) {
    this(
        system,
        new PeerTransport.Settings(
            cluster, id, List.of(at(port, false)), timing, TlsContext.none()));
  }

  TestPeer(ActorSystem system, PeerTransport.Settings settings) {
    this.id = settings.memberId();
    this.tls = settings.listen().get(0).tls();
    try {
      this.links = PeerTransport.bind(system, settings, this);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Timeouts of which only the given ones matter. */
  static LinkTiming timing(Duration preface, Duration idle, Duration probe) {
    return timing(preface, idle, probe, Duration.ofHours(1));
  }

  static LinkTiming timing(Duration preface, Duration idle, Duration probe, Duration redial) {
    return new LinkTiming(
        Duration.ofMillis(50),
        Duration.ofMillis(200),
        Duration.ofHours(1),
        preface,
        idle.dividedBy(8),
        idle,
        probe,
        redial);
  }

  /** A member that listens with TLS. */
  static TestPeer ofTls(ActorSystem system, long id, LinkTiming timing, TlsContext tls) {
    return new TestPeer(
        system, new PeerTransport.Settings(CLUSTER, id, List.of(at(0, true)), timing, tls));
  }

  static PeerTransport.Endpoint at(int port, boolean tls) {
    return new PeerTransport.Endpoint(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port), tls);
  }

  int port() {
    return ((InetSocketAddress) links.addresses().get(0)).getPort();
  }

  String url() {
    return (tls ? "https" : "http") + "://127.0.0.1:" + port();
  }

  /** Dials {@code other} and waits until the link is open. */
  void connect(TestPeer other) {
    links.connect(other.id, List.of(other.url()));
    awaitUp(other.id);
  }

  void awaitUp(long member) {
    await().until(() -> !links.connectedFor(member).isZero());
  }

  @Override
  public long incarnation() {
    return incarnation;
  }

  @Override
  public boolean admits(long member) {
    return !banned.contains(member);
  }

  @Override
  public void onMessage(Message message) {
    messages.add(message);
  }

  @Override
  public void onUp(long member) {
    events.add("up " + member);
  }

  @Override
  public void onDown(long member, boolean refused) {
    events.add("down " + member + (refused ? " refused" : ""));
  }

  @Override
  public CompletionStage<Bytes> onRequest(long from, int kind, Bytes request) {
    return answer.apply(new ReceivedRequest(from, kind, request));
  }

  @Override
  public boolean answersNonMembers(int kind) {
    return kind == 1;
  }

  @Override
  public CompletionStage<Bytes> onTransfer(long from, Bytes header, Source<Bytes, NotUsed> chunks) {
    return receive.apply(new ReceivedTransfer(from, header, chunks));
  }

  @Override
  public void close() {
    links.close().toCompletableFuture().orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }
}
