package io.quorate.net.http;

import io.quorate.net.sockets.Sockets;
import io.quorate.net.tls.Handshakes;
import io.quorate.net.tls.TlsStage;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** A port for HTTP/1.1 and HTTP/2, with or without TLS. */
public final class HttpServer {
  /** How many connections may wait until they are accepted. */
  private static final int BACKLOG = 4096;

  /** How long connections may flush their buffers after the grace period of {@link #stop}. */
  private static final Duration FLUSH_GRACE = Duration.ofSeconds(1);

  /**
   * Where a server listens, and how its clients may speak.
   *
   * @param address of TCP or a Unix domain socket; port 0 selects a free one
   * @param tls creates an engine for each connection with TLS; empty for none
   * @param isPlain whether clients may go without TLS. If they may use it, too, the first byte of
   *     each connection tells
   */
  public record Endpoint(
      SocketAddress address, Optional<Supplier<SSLEngine>> tls, boolean isPlain) {
    /** An endpoint without TLS. */
    public static Endpoint plain(SocketAddress address) {
      return new Endpoint(address, Optional.empty(), true);
    }
  }

  /** The connections of a port. */
  private static final class Connections implements ConnectionStage.Registry {
    private final Set<ConnectionStage.Control> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    @Override
    public void opened(ConnectionStage.Control control) {
      open.add(control);
      if (isStopping) {
        control.shutDown();
      }
    }

    @Override
    public void closed(ConnectionStage.Control control) {
      open.remove(control);
    }

    @Override
    public boolean isStopping() {
      return isStopping;
    }

    private void shutDown() {
      isStopping = true;
      open.forEach(ConnectionStage.Control::shutDown);
    }

    private CompletableFuture<Void> allClosed() {
      return CompletableFuture.allOf(
          open.stream().map(ConnectionStage.Control::closed).toArray(CompletableFuture<?>[]::new));
    }
  }

  private final ActorSystem system;
  private final Sockets.Listener listener;
  private final Connections connections;

  private HttpServer(ActorSystem system, Sockets.Listener listener, Connections connections) {
    this.system = system;
    this.listener = listener;
    this.connections = connections;
  }

  /**
   * Listens at {@code at}.
   *
   * @param policy what the port allows its connections
   * @param clients the connections of all ports of the member
   * @throws IOException if the address cannot be bound
   */
  public static HttpServer bind(
      ActorSystem system,
      Endpoint at,
      HttpHandler handler,
      ConnectionPolicy policy,
      ClientConnections clients)
      throws IOException {
    Materializer materializer = SystemMaterializer.get(system).materializer();
    int idleBytes = at.tls().isEmpty() ? ConnectionMemory.PLAIN_BYTES : ConnectionMemory.TLS_BYTES;
    Connections connections = new Connections();
    Sockets.Listener listener =
        Sockets.listen(
            system,
            at.address(),
            new Sockets.Options(BACKLOG, true, policy.reusePort(), policy.limit()),
            accepted -> {
              AtomicReference<@Nullable SSLSession> session = new AtomicReference<>();
              ConnectionStage connection =
                  new ConnectionStage(
                      handler,
                      clients,
                      idleBytes,
                      accepted.remote(),
                      session::get,
                      policy,
                      connections);
              bytes(at, handler, accepted.bytes(), session::set)
                  .join(Flow.fromGraph(connection))
                  .run(materializer);
            });
    return new HttpServer(system, listener, connections);
  }

  private static Flow<ByteString, ByteString, NotUsed> bytes(
      Endpoint at,
      HttpHandler handler,
      Flow<ByteString, ByteString, NotUsed> socket,
      Consumer<SSLSession> onHandshake) {
    if (at.tls().isEmpty()) {
      return socket;
    }
    TlsStage.Side side = at.isPlain() ? TlsStage.Side.ACCEPTING_PLAIN_TOO : TlsStage.Side.ACCEPTING;
    Supplier<SSLEngine> usual = at.tls().get();
    Supplier<SSLEngine> engine = handler.isWithdrawn() ? () -> preferHttp1(usual.get()) : usual;
    TlsStage tls = new TlsStage(side, engine, Handshakes.CLIENT, onHandshake);
    return socket.join(BidiFlow.fromGraph(tls).reversed());
  }

  /** Probes and scrapers offer both protocols, and clients of gRPC only HTTP/2. */
  private static SSLEngine preferHttp1(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"http/1.1", "h2"});
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** The address that the server listens at. */
  public SocketAddress address() {
    return listener.address();
  }

  /** Looks again at the connections that have waited while the handler was starting. */
  public void greet() {
    connections.open.forEach(ConnectionStage.Control::greet);
  }

  /** Closes the open connections without the responses that they wait for. */
  public void disconnect() {
    connections.open.forEach(ConnectionStage.Control::disconnect);
  }

  /**
   * Accepts no new connections, and lets the open ones end with their exchanges. The stage
   * completes when the last connection is closed, at the latest a second after {@code grace}. Call
   * it once.
   */
  public CompletionStage<Void> stop(Duration grace) {
    CompletionStage<Void> unbound = listener.close();
    connections.shutDown();
    Runnable abortAll = () -> connections.open.forEach(ConnectionStage.Control::abort);
    // Two timers, so that a pause of the process does not use up the time for flushing.
    Cancellable abort = schedule(grace, () -> schedule(FLUSH_GRACE, abortAll));
    return connections
        .allClosed()
        .whenComplete((done, failure) -> abort.cancel())
        .thenCompose(closed -> unbound);
  }

  private Cancellable schedule(Duration delay, Runnable task) {
    return system.scheduler().scheduleOnce(delay, task, system.dispatcher());
  }
}
