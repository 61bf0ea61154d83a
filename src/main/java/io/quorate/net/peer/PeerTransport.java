package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.raft.Message;
import io.quorate.net.sockets.Sockets;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connections of one member to its peers: the addresses it listens at, and for each peer a Raft
 * connection, which is dialled again whenever it breaks, one for requests, opened by the first
 * request, and one for each transfer. A member sends on the connections that it has dialled, and
 * receives on those that others have dialled, unless it needs {@link Callbacks}. Thread-safe; no
 * method blocks.
 */
public final class PeerTransport implements PeerNetwork {
  /** How long {@link #close} waits for the connections to close. */
  static final Duration CLOSE = Duration.ofMillis(900);

  /** How long a non-member waits in addition if its request begins with a handshake. */
  private static final Duration HANDSHAKE = Duration.ofSeconds(10);

  private static final Logger LOG = FieldLogger.of(PeerTransport.class);

  /** Logs refused requests of non-members, which may repeat them often. */
  private static final RefusalLog NON_MEMBER_REFUSALS = new RefusalLog(System::nanoTime);

  /**
   * Where a member listens.
   *
   * @param address of TCP or a Unix domain socket; with port 0, the system chooses one
   * @param tls whether connections use TLS
   * @param reusePort whether other processes may listen at the same port
   */
  public record Endpoint(SocketAddress address, boolean tls, boolean reusePort) {
    /** An endpoint of this process alone. */
    public Endpoint(SocketAddress address, boolean tls) {
      this(address, tls, false);
    }
  }

  /**
   * The identity and the addresses of a member.
   *
   * @param clusterId not 0
   * @param memberId not 0
   * @param listen none with TLS unless {@link TlsContext#canListen}
   * @param timing the timeouts
   * @param tls the certificates and rules for TLS connections
   */
  public record Settings(
      long clusterId, long memberId, List<Endpoint> listen, LinkTiming timing, TlsContext tls) {
    /** Copies the list. */
    public Settings {
      listen = List.copyOf(listen);
      Check.that(
          tls.canListen() || listen.stream().noneMatch(Endpoint::tls), "TLS without certificate");
    }
  }

  /** One peer. */
  private record Peer(PeerLink link, PeerRequestClient requests, PeerTraffic traffic) {}

  private final Settings settings;
  private final ActorSystem system;
  private final PeerSockets sockets;
  private final LinkListener listener;
  private final OpenConnections open = new OpenConnections();
  private final IncarnationCheck incarnations;
  private final PeerDialer dialer;
  private final PeerAcceptor acceptor;
  private final PeerMetrics metrics;
  private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
  private final List<Sockets.Listener> listeners = new ArrayList<>();
  private @Nullable CompletionStage<Void> closed;

  private PeerTransport(ActorSystem system, Settings settings, LinkListener listener) {
    this.system = system;
    this.settings = settings;
    this.listener = listener;
    this.sockets = new PeerSockets(system, settings.tls());
    this.incarnations = new IncarnationCheck(listener::incarnation);
    RefusalLog refusals = new RefusalLog(System::nanoTime);
    this.dialer =
        new PeerDialer(
            sockets,
            materializer(system),
            settings.timing(),
            refusals,
            open,
            this::checkIncarnation);
    this.metrics = new PeerMetrics(settings.memberId());
    this.acceptor =
        new PeerAcceptor(settings, listener, refusals, open, metrics, new AcceptorAdapter());
  }

  private static Materializer materializer(ActorSystem system) {
    return SystemMaterializer.get(system).materializer();
  }

  /**
   * Binds the addresses.
   *
   * @param listener receives everything from other members
   * @throws IOException if one of them cannot be bound; then nothing stays bound
   */
  public static PeerTransport bind(ActorSystem system, Settings settings, LinkListener listener)
      throws IOException {
    PeerTransport links = new PeerTransport(system, settings, listener);
    try {
      for (Endpoint endpoint : settings.listen()) {
        links.listen(endpoint);
      }
      return links;
    } catch (IOException e) {
      links.close();
      throw e;
    }
  }

  private void listen(Endpoint endpoint) throws IOException {
    Materializer materializer = materializer(system);
    Sockets.Listener bound =
        sockets.listen(
            endpoint,
            (host, bytes) ->
                bytes
                    .join(acceptor.accept(host, endpoint.tls()))
                    .withAttributes(PeerSockets.PRIORITY)
                    .run(materializer));
    synchronized (this) {
      listeners.add(bound);
    }
  }

  @Override
  public void serveHttp(HttpFlow flow) {
    acceptor.serveHttp(flow);
  }

  /** The addresses that were bound, in the order of the settings. */
  public synchronized List<SocketAddress> addresses() {
    return listeners.stream().map(Sockets.Listener::address).toList();
  }

  @Override
  public void connect(long member, List<String> peerUrls) {
    List<PeerUrl> urls = PeerUrl.of(peerUrls);
    if (urls.isEmpty()) {
      throw new IllegalArgumentException("no URL of member " + Long.toHexString(member));
    }
    Peer peer;
    synchronized (this) {
      if (closed != null) {
        return;
      }
      peer = peers.computeIfAbsent(member, this::peer);
      peer.requests().close();
      peer.link().connect(urls);
    }
    peer.link().dispatchEvents();
  }

  @Override
  public boolean isRefusedBy(long member) {
    Peer peer = peers.get(member);
    return peer != null && peer.link().isRefused();
  }

  private Peer peer(long member) {
    PeerTraffic traffic = metrics.of(member);
    Preface consensus = preface(ConnectionType.RAFT, member);
    PeerLink link = new PeerLink(member, consensus, system, dialer, new ListenerAdapter(), traffic);
    Preface request = preface(ConnectionType.REQUEST, member);
    return new Peer(
        link, new PeerRequestClient(request, link::routes, system, dialer, traffic), traffic);
  }

  private void checkIncarnation(long member, long named) {
    try {
      incarnations.check(member, named);
    } catch (RefusedException mismatch) {
      // It may have connected before this member knew its own.
      acceptor.closeFrom(member);
      throw mismatch;
    }
  }

  @Override
  public void checkIncarnations() {
    for (long member : incarnations.takeMismatches()) {
      Peer peer = peers.get(member);
      if (peer != null) {
        peer.requests().close();
        peer.link().reconnect();
      }
      acceptor.closeFrom(member);
    }
  }

  private Preface preface(ConnectionType type, long receiver) {
    return new Preface(type, settings.clusterId(), settings.memberId(), receiver);
  }

  @Override
  public void disconnect(long member) {
    Peer peer;
    synchronized (this) {
      peer = peers.get(member);
      if (peer != null) {
        peer.requests().close();
        peer.link().connect(List.of());
      }
    }
    if (peer != null) {
      peer.link().dispatchEvents();
    }
    acceptor.closeFrom(member);
    metrics.forget(member);
  }

  /**
   * Sends {@code message} to its receiver. It is dropped if there is no open connection, or if its
   * queue is full; appends and proposals have a queue limit of their own, so that they never
   * displace other messages.
   */
  public void send(Message message) {
    Peer peer = peers.get(message.to());
    if (peer != null) {
      SendQueue.MessageFrame frame = frame(message, peer);
      if (frame != null) {
        peer.link().send(List.of(frame));
      }
    }
  }

  @Override
  public void send(List<Message> messages) {
    if (messages.size() == 1) {
      send(messages.get(0));
      return;
    }
    Map<Long, List<SendQueue.MessageFrame>> frames = new LinkedHashMap<>();
    for (Message message : messages) {
      Peer peer = peers.get(message.to());
      if (peer != null) {
        SendQueue.MessageFrame frame = frame(message, peer);
        if (frame != null) {
          frames.computeIfAbsent(message.to(), id -> new ArrayList<>()).add(frame);
        }
      }
    }
    frames.forEach((member, batch) -> {
      Peer peer = peers.get(member);
      if (peer != null) {
        peer.link().send(batch);
      }
    });
  }

  /** The frame for {@code message}; null if it cannot be sent, which is counted. */
  private static SendQueue.@Nullable MessageFrame frame(Message message, Peer peer) {
    if (!peer.link().isOpen()) {
      peer.traffic().sentFailures.increment();
      return null;
    }
    int bytes = MessageCodec.sizeBytes(message);
    if (bytes > LinkLimits.MESSAGE_BYTES_MAX) {
      LOG.atError()
          .addKeyValue("kind", MessageCodec.Kind.of(message))
          .addKeyValue("bytes", bytes)
          .log("a message is too large to send");
      return null;
    }
    if (message instanceof Message.Heartbeat) {
      peer.traffic().heartbeatSent(System.nanoTime());
    }
    return new SendQueue.MessageFrame(message, bytes);
  }

  @Override
  public Duration connectedFor(long member) {
    Peer peer = peers.get(member);
    return peer == null ? Duration.ZERO : peer.link().connectedFor();
  }

  @Override
  public CompletionStage<Bytes> request(long member, int kind, Bytes request, Duration timeout) {
    Peer peer = peers.get(member);
    return peer == null ? unknown(member) : peer.requests().request(kind, request, timeout);
  }

  private static CompletionStage<Bytes> unknown(long member) {
    return CompletableFuture.failedFuture(
        new LinkException(
            LinkException.Reason.UNREACHABLE, "no such member: " + Long.toHexString(member)));
  }

  @Override
  public CompletionStage<Bytes> requestUrl(
      String peerUrl, int kind, Bytes request, Duration timeout) {
    return requestUrl(system, settings.tls(), peerUrl, kind, request, timeout);
  }

  /** Sends a request to {@code peerUrl} as a non-member. Fails with {@link LinkException}. */
  public static CompletionStage<Bytes> requestUrl(
      ActorSystem system,
      TlsContext tls,
      String peerUrl,
      int kind,
      Bytes request,
      Duration timeout) {
    List<PeerUrl> urls = List.of(PeerUrl.of(peerUrl));
    OpenConnections open = new OpenConnections();
    PeerDialer dialer =
        new PeerDialer(
            new PeerSockets(system, tls),
            materializer(system),
            LinkTiming.DEFAULT,
            NON_MEMBER_REFUSALS,
            open,
            (member, incarnation) -> {});
    PeerRequestClient client =
        new PeerRequestClient(Preface.ofNonMember(), () -> urls, system, dialer, new PeerTraffic());
    CompletionStage<Bytes> stage =
        client.request(kind, request, urls.get(0).tls() ? timeout.plus(HANDSHAKE) : timeout);
    stage.whenComplete((answer, error) -> open.close());
    return stage;
  }

  @Override
  public CompletionStage<Bytes> transfer(long member, Bytes header, Source<Bytes, ?> chunks) {
    Peer peer = peers.get(member);
    if (peer == null) {
      return unknown(member);
    }
    CompletableFuture<Bytes> result = new CompletableFuture<>();
    Duration keepAlive = settings.timing().keepAlive();
    dialer
        .dialAny(
            peer.link().routes(),
            preface(ConnectionType.BULK_TRANSFER, member),
            accepted -> BulkTransfer.sender(header, counted(chunks, peer), result, keepAlive))
        .whenComplete((done, error) -> {
          Throwable cause = PeerDialer.cause(error);
          result.completeExceptionally(
              cause != null
                  ? cause
                  : new LinkException(LinkException.Reason.BROKEN, "closed without a result"));
        });
    return peer.traffic().sending.track(result);
  }

  private static Source<Bytes, ?> counted(Source<Bytes, ?> chunks, Peer peer) {
    return chunks.map(chunk -> {
      peer.traffic().sentBytes.add(chunk.size());
      return chunk;
    });
  }

  @Override
  public PeerMetrics metrics() {
    return metrics;
  }

  @Override
  public CompletionStage<Void> close() {
    List<Peer> all;
    CompletionStage<Void> stage;
    synchronized (this) {
      all = List.copyOf(peers.values());
      all.forEach(peer -> peer.link().connect(List.of()));
      if (closed == null) {
        closed = closeOnce();
      }
      stage = closed;
    }
    all.forEach(peer -> peer.link().dispatchEvents());
    return stage;
  }

  private CompletionStage<Void> closeOnce() {
    return unbind()
        .thenCompose(unbound -> open.close())
        .thenAccept(done -> {})
        .toCompletableFuture()
        .completeOnTimeout(null, CLOSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public CompletionStage<Void> unbind() {
    List<Sockets.Listener> bound;
    synchronized (this) {
      bound = List.copyOf(listeners);
    }
    return CompletableFuture.allOf(
        bound.stream()
            .map(listener -> listener.close().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Tells the links what arrives on the connections of their peers. */
  private final class AcceptorAdapter implements PeerAcceptor.Peers {
    /** The process of {@code member} is running, whatever the attempts to dial it have shown. */
    @Override
    public void onRaftConnection(long member) {
      Peer peer = peers.get(member);
      if (peer != null) {
        if (peer.link().onPeerConnected()) {
          peer.requests().closeUnlessOpen();
        }
        peer.link().dispatchEvents();
      }
    }

    @Override
    public void onOffer(long member, Callbacks.Offer offer) {
      Peer peer = peers.get(member);
      if (peer != null) {
        peer.link().onOffer(offer);
      }
    }

    @Override
    public Optional<Callbacks> callbacks(long member) {
      return Optional.ofNullable(peers.get(member)).map(peer -> peer.link().callbacks());
    }
  }

  /** Passes events to the listener, and removes disconnected peers. */
  private final class ListenerAdapter implements PeerLink.Listener {
    @Override
    public void onUp(long member) {
      Peer peer = peers.get(member);
      if (peer != null && peer.link().usesCallback()) {
        peer.requests().closeUnlessOpen();
      }
      listener.onUp(member);
    }

    @Override
    public Flow<ByteString, ByteString, NotUsed> serveCallback(long member, PeerUrl url) {
      return acceptor.serveCallback(member, url);
    }

    @Override
    public void onDown(long member, boolean refused) {
      listener.onDown(member, refused);
    }

    @Override
    public void onStopped(long member) {
      synchronized (PeerTransport.this) {
        Peer peer = peers.get(member);
        if (peer != null && peer.link().urls().isEmpty()) {
          peers.remove(member);
        }
      }
    }
  }
}
