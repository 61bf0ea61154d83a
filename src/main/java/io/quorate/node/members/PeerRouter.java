package io.quorate.node.members;

import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.core.raft.Message;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.HttpFlow;
import io.quorate.net.peer.LinkListener;
import io.quorate.net.peer.LinkTiming;
import io.quorate.net.peer.PeerNetwork;
import io.quorate.net.peer.PeerTransport;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.raft.RaftTransport;
import io.quorate.node.snapshot.SnapshotReceiver;
import io.quorate.node.snapshot.SnapshotSender;
import io.quorate.node.snapshot.SnapshotStore;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.threads.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Routes messages between this member and the others: Raft messages, requests and snapshots. It
 * connects to the members in the replicated state. Any thread.
 */
final class PeerRouter implements RaftTransport, LinkListener {
  private static final Logger LOG = FieldLogger.of(PeerRouter.class);

  /** How often a member asks for the members, see {@link #askPeersForMembers}. */
  private static final Duration POLL_EVERY = Duration.ofSeconds(1);

  /** How long the first TLS handshakes of a new process may take on a busy machine. */
  private static final Duration FIRST_HANDSHAKES = Duration.ofSeconds(10);

  /** How long a member may take to say how much of a snapshot it has. */
  private static final Duration PARTIAL_SNAPSHOT_WITHIN = Duration.ofSeconds(5);

  /** Stands for all members that this one does not know, so that it asks one of them at a time. */
  private static final long UNKNOWN_MEMBER = 0;

  private final NodeSettings settings;
  private final MemberState state;

  private final ActorRef<RaftCommand> raft;
  private final PeerRequest.Handler handler;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private final PeerNetwork transport;
  private final Cancellable polling;
  private final Map<Long, List<String>> peers = new HashMap<>();
  // Members that others have reported, and that the state of this one does not have yet, or with
  // old URLs.
  private final Map<Long, List<String>> learnedPeers = new HashMap<>();
  private Map<Long, List<String>> replicatedPeers = Map.of();
  // What the connections were last compared with; the state reports both after every batch.
  private List<ClusterMember> routedMembers = List.of();
  private long routedIncarnation;
  // Where members without a leader say that they are, besides the URLs that this one knows.
  private final Map<Long, List<String>> ownUrls = new HashMap<>();
  // Each is asked once at a time, since more requests would only slow down a slow member.
  private final Set<Long> beingAsked = ConcurrentHashMap.newKeySet();
  private volatile boolean isStartingTls;

  /**
   * Listens, and connects to the known members. Blocks until addresses are bound.
   *
   * @throws IOException if an address cannot be bound
   */
  PeerRouter(
      Host host,
      NodeSettings settings,
      MemberState state,
      MemberThreads threads,
      ActorRef<RaftCommand> raft,
      PeerRequest.Handler handler,
      SnapshotStore snapshots)
      throws IOException {
    this.settings = settings;
    this.state = state;

    this.raft = raft;
    this.handler = handler;
    this.receiver = new SnapshotReceiver(snapshots, state, threads, raft);
    this.transport =
        host.bind(
            threads.system(),
            new PeerTransport.Settings(
                settings.cluster().id(),
                settings.self().id(),
                settings.peers().listen(),
                LinkTiming.DEFAULT,
                settings.peers().tls()),
            this);
    this.sender =
        new SnapshotSender(snapshots, state, threads, raft, transport, this::askPartialSnapshot);
    route(state.members());
    if (settings.peers().tls().canListen()) {
      isStartingTls = true;
      threads.schedule(FIRST_HANDSHAKES, () -> isStartingTls = false);
    }
    this.polling = threads.scheduleRepeatedly(POLL_EVERY, this::poll);
  }

  private void poll() {
    receiver.dropObsolete(state.summary().appliedIndex());
    askPeersForMembers();
  }

  /**
   * Asks the others for the members, while this member knows no leader or cannot reach it. This
   * member may have been removed while it was down, which no other message tells it. Or the leader
   * has joined, or changed its URLs, meanwhile. The others learn the URLs of this member: if it has
   * moved, they cannot answer its Raft messages.
   *
   * <p>With a leader it asks those that refuse its connections. One of them may have forced a new
   * cluster, or may have lost the URLs of the others with its store. It leaves alone those that do
   * not answer: the proxies of etcd's tests accept nothing more after 16 connections to a member
   * that has yet to start.
   */
  private void askPeersForMembers() {
    Map<Long, List<String>> asked;
    synchronized (this) {
      asked = new HashMap<>(peers);
    }
    if (reachesLeader()) {
      asked.keySet().removeIf(member -> !transport.isRefusedBy(member));
    } else if (isStartingTls) {
      // Further handshakes would delay those of the connections that are being opened.
      asked.keySet().removeIf(member -> !isReachable(member) && !transport.isRefusedBy(member));
    }
    ClusterMembers self =
        new ClusterMembers(state.clusterId(), incarnation(), List.of(settings.self()), List.of());
    asked.forEach((member, urls) -> learnFrom(member, urls, self.encode()));
  }

  private void learnFrom(long member, List<String> urls, Bytes self) {
    if (beingAsked.add(member)) {
      askForMembers(member, urls, self)
          .thenAccept(answers -> answers.forEach(this::learn))
          .whenComplete((done, failure) -> onAsked(member, failure));
    }
  }

  /** Prefers the connection that is open, since a new one may cost a TLS handshake. */
  private CompletionStage<List<ClusterMembers>> askForMembers(
      long member, List<String> urls, Bytes self) {
    if (isReachable(member)) {
      return ask(member, PeerRequest.MEMBERS, self, settings.requestTimeout())
          .thenApply(answer -> List.of(ClusterMembers.decode(PeerRequest.unwrap(answer))))
          .exceptionally(unanswered -> List.of());
    }
    return new MembersClient(transport::requestUrl, POLL_EVERY)
        .ask(urls, self)
        .thenApply(MembersClient.Answers::clusters);
  }

  private void onAsked(long member, @Nullable Throwable failure) {
    beingAsked.remove(member);
    if (failure != null) {
      LOG.atWarn()
          .addKeyValue("error", Failures.unwrap(failure).getMessage())
          .log("cannot ask other members for the cluster's members");
    }
  }

  private boolean reachesLeader() {
    long leader = state.status().leader();
    return leader == state.memberId() || (state.hasLeader() && isReachable(leader));
  }

  /**
   * A member that cannot reach this one, or a leader, has asked it; {@code sender} is its cluster
   * with itself. An unknown sender is asked in turn, since all known members may have been
   * replaced. That takes the same incarnation: a member with a wiped disk must not vote in its old
   * cluster.
   */
  void heardFrom(ClusterMembers sender) {
    if (!sender.mayBe(state.clusterId(), incarnation()) || reachesLeader()) {
      return;
    }
    synchronized (this) {
      sender.members().forEach(member -> ownUrls.put(member.id(), member.peerUrls()));
      ownUrls.keySet().retainAll(replicatedPeers.keySet());
    }
    route(state.members());
    if (incarnation() != Incarnation.UNKNOWN && sender.incarnation() == incarnation()) {
      // Without a sender, or two members that do not know each other could ask back without end.
      sender.members().stream()
          .filter(member -> !admits(member.id()))
          .findFirst()
          .ifPresent(unknown -> learnFrom(UNKNOWN_MEMBER, unknown.peerUrls(), Bytes.EMPTY));
    }
  }

  private void learn(ClusterMembers answer) {
    if (!answer.mayBe(state.clusterId(), incarnation())) {
      return;
    }
    if (answer.removed().contains(state.memberId())) {
      state.fail(
          state.isBlank() ? MemberGoneException.removedEmpty() : MemberGoneException.removed());
      return;
    }
    if (reachesLeader()) {
      return;
    }
    List<Long> removed = state.summary().removed();
    synchronized (this) {
      for (ClusterMember member : answer.members()) {
        if (member.id() != state.memberId() && !removed.contains(member.id())) {
          learnedPeers.put(member.id(), member.peerUrls());
        }
      }
    }
    route(state.members());
  }

  /** Serves HTTP requests on the addresses for members, too. */
  void serveHttp(HttpFlow flow) {
    transport.serveHttp(flow);
  }

  /** The metrics of the connections. */
  MetricsSource metrics() {
    return transport.metrics();
  }

  /** How long the link to {@code member} has been open; zero if it is closed. */
  Duration connectedFor(long member) {
    return transport.connectedFor(member);
  }

  /** The last row of an interrupted snapshot. */
  CompletionStage<Bytes> partialSnapshot(Bytes offer) {
    return receiver.partialSnapshot(offer);
  }

  /** Sends a request to {@code member}. The response is still wrapped. */
  CompletionStage<Bytes> ask(long member, PeerRequest type, Bytes request, Duration timeout) {
    return transport.request(member, type.code(), request, timeout);
  }

  private CompletionStage<Bytes> askPartialSnapshot(long member, Bytes offer) {
    return ask(member, PeerRequest.PARTIAL_SNAPSHOT, offer, PARTIAL_SNAPSHOT_WITHIN)
        .thenApply(PeerRequest::unwrap);
  }

  CompletionStage<Void> close() {
    polling.cancel();
    return transport.close();
  }

  CompletionStage<Void> unbind() {
    sender.stop();
    return transport.unbind();
  }

  // ---- outbound

  @Override
  @SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
  public void send(List<Message> messages) {
    List<Message> others = messages;
    for (Message message : messages) {
      if (message instanceof Message.InstallSnapshot snapshot) {
        sender.send(snapshot);
        if (others == messages) {
          others = new ArrayList<>(messages);
        }
        others.remove(message);
      }
    }
    if (!others.isEmpty()) {
      transport.send(others);
    }
  }

  @Override
  public synchronized void updateMembers(List<ClusterMember> members) {
    if (!members.equals(routedMembers) || incarnation() != routedIncarnation) {
      route(members);
    }
  }

  private synchronized void route(List<ClusterMember> members) {
    routedMembers = members;
    routedIncarnation = incarnation();
    transport.checkIncarnations();
    Map<Long, List<String>> replicated = new HashMap<>();
    for (ClusterMember member : members) {
      if (member.id() != state.memberId()) {
        replicated.put(member.id(), member.peerUrls());
      }
    }
    if (!replicated.equals(replicatedPeers)) {
      // The replicated state has changed, and is now newer than the reports.
      replicatedPeers = replicated;
      learnedPeers.clear();
      ownUrls.clear();
    }
    Map<Long, List<String>> next = new HashMap<>(replicated);
    next.putAll(learnedPeers);
    ownUrls.forEach((id, urls) -> next.merge(id, urls, PeerRouter::union));
    next.values().removeIf(List::isEmpty);
    if (next.equals(peers)) {
      return;
    }
    peers.keySet().stream().filter(id -> !next.containsKey(id)).forEach(transport::disconnect);
    next.forEach((id, urls) -> {
      if (!urls.equals(peers.get(id))) {
        connect(id, urls);
      }
    });
    peers.clear();
    peers.putAll(next);
  }

  private static List<String> union(List<String> known, List<String> more) {
    return Stream.concat(known.stream(), more.stream()).distinct().toList();
  }

  private void connect(long member, List<String> urls) {
    try {
      transport.connect(member, urls);
    } catch (IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("member-id", Long.toHexString(member))
          .addKeyValue("error", e.getMessage())
          .log("cannot connect to member");
    }
  }

  @Override
  public boolean isReachable(long member) {
    return !transport.connectedFor(member).isZero();
  }

  // ---- inbound

  @Override
  public synchronized boolean admits(long member) {
    return peers.containsKey(member);
  }

  @Override
  public long incarnation() {
    return state.summary().incarnation();
  }

  @Override
  public void onMessage(Message message) {
    raft.tell(new RaftCommand.Received(message));
  }

  @Override
  public void onUp(long member) {
    // In etcd's words, since start scripts wait for them after a restart.
    LOG.atInfo()
        .addKeyValue("local-member-id", Long.toHexString(state.memberId()))
        .addKeyValue("remote-peer-id", Long.toHexString(member))
        .log("established TCP streaming connection with remote peer");
    raft.tell(new RaftCommand.LinkUp(member));
  }

  @Override
  public void onDown(long member, boolean refused) {
    raft.tell(new RaftCommand.LinkDown(member, refused));
  }

  @Override
  public CompletionStage<Bytes> onRequest(long from, int type, Bytes request) {
    return handler.answer(from, type, request);
  }

  @Override
  public boolean answersNonMembers(int type) {
    return PeerRequest.isOpenToNonMembers(type);
  }

  @Override
  public CompletionStage<Bytes> onTransfer(long from, Bytes header, Source<Bytes, NotUsed> chunks) {
    return receiver.receive(header, chunks);
  }
}
