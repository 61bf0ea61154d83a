package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import io.quorate.net.peer.Preface.Refusal;
import io.quorate.net.tls.TlsContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.scaladsl.Framing;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the connections of other members. Thread-safe. */
final class PeerAcceptor {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAcceptor.class);

  private final long cluster;
  private final long member;
  private final LinkTiming timing;
  private final LinkListener listener;
  private final RefusalLog refusals;
  private final OpenConnections open;
  private final PeerMetrics metrics;
  private final Peers peers;
  private final Map<Long, Set<InboundConnection>> connections = new HashMap<>();
  // The connections that are not known to be those of members, the oldest first.
  private final Set<InboundConnection> unidentified = new LinkedHashSet<>();
  private final AtomicLong accepted = new AtomicLong();
  private int transfers;
  private volatile @Nullable HttpFlow http;

  /** The outbound side of the members that connect to this one. */
  interface Peers {
    /** A Raft connection of {@code member} was accepted. */
    void onRaftConnection(long member);

    /** {@code member} has offered to call back. */
    void onOffer(long member, Callbacks.Offer offer);

    /** The callbacks of {@code member}; empty unless it is being dialled. */
    Optional<Callbacks> callbacks(long member);
  }

  /** An accepted connection. */
  private static final class InboundConnection {
    private final SharedKillSwitch kill = KillSwitches.shared("inbound");
    private final SendQueue queue = new SendQueue();
    private final long sequence;
    private final boolean tls;
    // The member that this one has called back on the connection, if it has.
    private final OptionalLong called;
    private @Nullable Preface preface;
    private PeerTraffic traffic = new PeerTraffic();

    InboundConnection(long sequence, boolean tls, OptionalLong called) {
      this.sequence = sequence;
      this.tls = tls;
      this.called = called;
    }
  }

  PeerAcceptor(
      PeerTransport.Settings settings,
      LinkListener listener,
      RefusalLog refusals,
      OpenConnections open,
      PeerMetrics metrics,
      Peers peers) {
    this.cluster = settings.clusterId();
    this.member = settings.memberId();
    this.timing = settings.timing();
    this.listener = listener;
    this.refusals = refusals;
    this.open = open;
    this.metrics = metrics;
    this.peers = peers;
  }

  /** The flow that serves a connection from {@code address}. */
  Flow<ByteString, ByteString, NotUsed> accept(String address, boolean tls) {
    return serve(address, tls, OptionalLong.empty());
  }

  /** The flow that serves {@code peer}, which this member has called back at {@code url}. */
  Flow<ByteString, ByteString, NotUsed> serveCallback(long peer, PeerUrl url) {
    return serve(url.host(), false, OptionalLong.of(peer));
  }

  private Flow<ByteString, ByteString, NotUsed> serve(
      String address, boolean tls, OptionalLong called) {
    HttpFlow served = called.isEmpty() ? http : null;
    InboundConnection inbound = new InboundConnection(accepted.incrementAndGet(), tls, called);
    limitUnidentified(address, inbound);
    Flow<ByteString, ByteString, NotUsed> flow =
        Flow.of(ByteString.class)
            .via(new PrefaceStage(timing, tls, served != null, () -> {}))
            .flatMapPrefix(
                1,
                first ->
                    served != null && !first.isEmpty() && PrefaceStage.isHttp(first.get(0))
                        ? Flow.of(ByteString.class)
                            .prepend(Source.single(first.get(0)))
                            .via(served.accept(address))
                        : onPreface(address, inbound, first))
            .via(inbound.kill.flow());
    return open.track(
        flow, inbound.kill::shutdown, (done, error) -> ended(address, inbound, error));
  }

  /** Serves HTTP requests, too, from the next connection on. */
  void serveHttp(HttpFlow flow) {
    http = flow;
  }

  private void limitUnidentified(String address, InboundConnection inbound) {
    InboundConnection oldest;
    synchronized (this) {
      unidentified.add(inbound);
      oldest =
          unidentified.size() > LinkLimits.UNIDENTIFIED_MAX ? unidentified.iterator().next() : null;
      if (oldest != null) {
        unidentified.remove(oldest);
      }
    }
    if (oldest != null) {
      oldest.kill.shutdown();
      String text = "more than " + LinkLimits.UNIDENTIFIED_MAX + " connections of non-members";
      refusals.logInbound(address, new RefusedException(Refusal.OVERLOADED, text));
    }
  }

  private Flow<ByteString, ByteString, NotUsed> onPreface(
      String address, InboundConnection inbound, List<ByteString> first) {
    if (first.isEmpty()) {
      // Port probes close the connection without a byte, and are not logged.
      return Flow.fromSinkAndSourceCoupled(Sink.ignore(), Source.empty());
    }
    Preface preface;
    try {
      preface = Preface.decode(Bytes.wrap(first.get(0).toArrayUnsafe()));
      check(preface);
      checkCalled(preface, inbound.called);
      if (!preface.isFromNonMember()) {
        admit(preface, inbound);
      }
    } catch (RefusedException refused) {
      refusals.logInbound(address, refused);
      if (refused.refusal() == Refusal.NOT_A_PEER) {
        return Flow.fromSinkAndSourceCoupled(Sink.ignore(), Source.empty());
      }
      return Flow.fromSinkAndSourceCoupled(
          Sink.ignore(), Source.single(Frames.of(Preface.refused(refused))));
    }
    if (preface.type() == ConnectionType.RAFT) {
      peers.onRaftConnection(preface.sender());
    }
    return protocol(preface, inbound)
        .prepend(Source.single(Frames.of(Preface.accepted(listener.incarnation()))));
  }

  private static void checkCalled(Preface preface, OptionalLong called) {
    if (called.isPresent()
        && (preface.sender() != called.getAsLong() || preface.type() == ConnectionType.CALLBACK)) {
      throw new RefusedException(
          Refusal.WRONG_CONNECTION_TYPE,
          "unexpected preface on a callback to member " + hex(called.getAsLong()));
    }
  }

  private void check(Preface preface) {
    if (preface.isFromNonMember()) {
      if (preface.type() != ConnectionType.REQUEST) {
        throw new RefusedException(
            Refusal.WRONG_CONNECTION_TYPE, "non-members may only send requests");
      }
    } else if (preface.cluster() != cluster) {
      throw new RefusedException(
          Refusal.WRONG_CLUSTER,
          "cluster id is " + hex(cluster) + ", not " + hex(preface.cluster()));
    } else if (preface.receiver() != member) {
      throw new RefusedException(
          Refusal.WRONG_MEMBER, "member id is " + hex(member) + ", not " + hex(preface.receiver()));
    } else if (!listener.admits(preface.sender())) {
      throw new RefusedException(
          Refusal.NOT_A_MEMBER, "not a member of the cluster: " + hex(preface.sender()));
    }
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }

  private synchronized void admit(Preface preface, InboundConnection inbound) {
    if (connections.values().stream().mapToInt(Set::size).sum() >= LinkLimits.CONNECTIONS_MAX) {
      throw new RefusedException(
          Refusal.OVERLOADED, "more than " + LinkLimits.CONNECTIONS_MAX + " connections");
    }
    if (preface.type() == ConnectionType.BULK_TRANSFER) {
      if (transfers >= LinkLimits.TRANSFERS_MAX) {
        throw new RefusedException(Refusal.OVERLOADED, "too many concurrent transfers");
      }
      transfers++;
    }
    unidentified.remove(inbound);
    inbound.preface = preface;
    inbound.traffic = metrics.of(preface.sender());
    Set<InboundConnection> ofSender =
        connections.computeIfAbsent(preface.sender(), id -> new HashSet<>());
    if (preface.type() == ConnectionType.RAFT) {
      // The preface of an abandoned connection may be read after that of its replacement.
      ofSender.stream()
          .filter(PeerAcceptor::isRaftConnection)
          .filter(other -> other.sequence < inbound.sequence)
          .forEach(old -> old.kill.shutdown());
    }
    ofSender.add(inbound);
  }

  private static boolean isRaftConnection(InboundConnection inbound) {
    return inbound.preface != null && inbound.preface.type() == ConnectionType.RAFT;
  }

  private Flow<ByteString, ByteString, NotUsed> protocol(
      Preface preface, InboundConnection inbound) {
    Duration keepAlive = timing.keepAlive();
    SendQueue queue = inbound.queue;
    PeerTraffic traffic = inbound.traffic;
    Flow<ByteString, ByteString, NotUsed> frames =
        Frames.split(
            preface.isFromNonMember()
                ? LinkLimits.NON_MEMBER_REQUEST_BYTES_MAX
                : preface.type().payloadBytesMax());
    return switch (preface.type()) {
      case RAFT ->
          frames.via(
              new PeerConnectionStage(
                  queue, frame -> onRaftFrame(preface, frame, inbound), keepAlive, traffic));
      case REQUEST -> {
        PeerRequestServer server = new PeerRequestServer(preface, listener, queue);
        yield frames.via(new PeerConnectionStage(queue, server::onFrame, keepAlive, traffic));
      }
      case BULK_TRANSFER ->
          frames.via(BulkTransfer.receiver(preface.sender(), listener, keepAlive, traffic));
      // A callback may arrive after its call was abandoned.
      case CALLBACK ->
          peers
              .callbacks(preface.sender())
              .flatMap(callbacks -> callbacks.take(inbound.tls))
              .map(Callbacks.Call::flow)
              .orElseGet(() -> Flow.fromSinkAndSourceCoupled(Sink.ignore(), Source.empty()));
    };
  }

  private void onRaftFrame(Preface preface, ByteString frame, InboundConnection inbound) {
    if (Callbacks.isSignal(frame)) {
      peers.onOffer(
          preface.sender(), new Callbacks.Offer(inbound.sequence, inbound.queue, inbound.tls));
    } else {
      onMessage(preface, frame, inbound.traffic);
    }
  }

  private void onMessage(Preface preface, ByteString frame, PeerTraffic traffic) {
    Message message = MessageCodec.decode(Frames.reader(frame));
    if (message.from() != preface.sender() || message.to() != member) {
      throw new RefusedException(
          Refusal.MESSAGE,
          "message from "
              + hex(message.from())
              + " to "
              + hex(message.to())
              + " on the connection of "
              + hex(preface.sender()));
    }
    if (message instanceof Message.HeartbeatReply) {
      traffic.heartbeatAnswered(System.nanoTime());
    }
    listener.onMessage(message);
  }

  private void ended(String address, InboundConnection inbound, @Nullable Throwable error) {
    Preface preface;
    synchronized (this) {
      unidentified.remove(inbound);
      preface = inbound.preface;
      if (preface != null) {
        Set<InboundConnection> ofSender = connections.get(preface.sender());
        if (ofSender != null && ofSender.remove(inbound) && ofSender.isEmpty()) {
          connections.remove(preface.sender());
        }
        transfers -= preface.type() == ConnectionType.BULK_TRANSFER ? 1 : 0;
        if (error != null) {
          inbound.traffic.receivedFailures.increment();
        }
      }
    }
    inbound.queue.close();
    if (preface != null) {
      peers.callbacks(preface.sender()).ifPresent(Callbacks::onConnectionEnded);
    }
    Throwable cause = PeerDialer.cause(error);
    if (cause instanceof RefusedException refused) {
      refusals.logInbound(address, refused);
    } else if (cause instanceof IllegalArgumentException
        || cause instanceof Framing.FramingException) {
      refusals.logInbound(address, new RefusedException(Refusal.MESSAGE, PeerDialer.text(cause)));
    } else if (cause instanceof SSLException) {
      refusals.logInbound(
          address, new RefusedException(Refusal.TLS, TlsContext.describeFailure(cause)));
    } else if (cause != null) {
      LOG.debug("connection from {} closed: {}", address, PeerDialer.text(cause));
    }
  }

  /** Closes the connections that {@code sender} has opened. */
  synchronized void closeFrom(long sender) {
    Set<InboundConnection> ofSender = connections.get(sender);
    if (ofSender != null) {
      ofSender.forEach(inbound -> inbound.kill.shutdown());
    }
  }
}
