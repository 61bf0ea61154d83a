package io.quorate.client.wire;

import io.quorate.base.EtcdError.Code;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.eligibility.Eligibility.State;
import io.quorate.client.wire.eligibility.KnownStore;
import io.quorate.client.wire.eligibility.ReplacementDetector;
import io.quorate.client.wire.transport.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks a ready subchannel for each call, round-robin. While none is ready, calls are queued, at
 * most {@value #PENDING_CALLS_MAX} of them, each until its own deadline. Urgent calls and streams
 * have queues of their own, so that neither waits behind the other.
 *
 * <p>When the store turns out to be another one, it starts over at the configured endpoints.
 *
 * <p>{@link #pick} is thread-safe and reads one array. Everything else runs on the first I/O thread
 * of the client.
 */
final class LoadBalancer {
  /** The largest number of calls that wait for a ready subchannel. */
  static final int PENDING_CALLS_MAX = 20_000;

  /** Long enough for a member that is alive to be redialled and to respond to a probe. */
  private static final long SILENCE_MILLIS_MAX = 4_000;

  /** The responses that this takes on a slow link, at two round trips each. */
  private static final int SILENCE_RESPONSES_MAX = 4;

  /** An overdue dial or probe may go on for the call timeout, and at least for this long. */
  private static final long OVERDUE_MILLIS_MIN = 20_000;

  /** The interval at which the ready members are asked for the member list. */
  private static final long MEMBER_SYNC_MILLIS = 30_000;

  private static final Subchannel[] NONE = {};

  private final IoThreads threads;
  private final Dialer dialer;
  private final boolean syncsMembers;
  private final long watchSilenceMillis;
  private final long overdueMillisMax;
  private final Map<Endpoint, Subchannel> subchannels = new LinkedHashMap<>();
  private final Queue<PendingCall> pendingUrgent = new ArrayDeque<>();
  private final Queue<PendingCall> pendingCalls = new ArrayDeque<>();
  private final Queue<PendingCall> pendingStreams = new ArrayDeque<>();
  private final List<Queue<PendingCall>> queues =
      List.of(pendingUrgent, pendingCalls, pendingStreams);
  private final AtomicInteger nextIndex =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << 20));
  private volatile Subchannel[] ready = NONE;
  private volatile Subchannel[] members = NONE;
  private volatile Subchannel[] connected = NONE;
  private volatile Subchannel[] awaitingLogin = NONE;
  private List<Subchannel> witnesses = List.of();
  private volatile boolean hadOnlyReplicas;
  private volatile boolean isClosed;
  private volatile boolean rejoins = true;

  /** Why calls fail for good; null unless the store was replaced and is not joined. */
  private @Nullable String refusal;

  private volatile String lastFailures = "no endpoint was dialled yet";
  private List<Endpoint> configuredEndpoints;
  private final AuthTokens tokens;
  private final Collection<Transport.Listener> listeners;
  private final ConnectionStates states = new ConnectionStates();
  private KnownStore store = new KnownStore(0);
  private ReplacementDetector detector = new ReplacementDetector();

  /** The cluster to join if the client's cluster stays silent. Compared by identity. */
  private ReplacementDetector.@Nullable Replacement presumed;

  /** A call or stream that waits for a subchannel. */
  interface PendingCall {
    /** Whether it has ended and can be dropped. */
    boolean isOver();

    RpcMethod<?, ?> method();

    /** Starts the call on {@code subchannel}, over its present connection. */
    void startOn(Subchannel subchannel, Http2ClientConnection connection);

    /** Ends the call: no subchannel will serve it. */
    void reject(Code code, String why);
  }

  /**
   * Creates a load balancer without connections.
   *
   * @param listeners a live view of those to tell about other stores
   */
  LoadBalancer(
      IoThreads threads,
      Dialer dialer,
      ChannelSettings settings,
      AuthTokens tokens,
      Collection<Transport.Listener> listeners) {
    this.configuredEndpoints = settings.endpoints();
    this.tokens = tokens;
    this.listeners = listeners;
    this.threads = threads;
    this.dialer = dialer;
    this.watchSilenceMillis =
        Math.clamp(
            settings.timeouts().attempt().toMillis() / 2,
            Prober.PROBE_MILLIS_MAX,
            Subchannel.WATCH_PROBE_MILLIS);
    this.overdueMillisMax = Math.max(OVERDUE_MILLIS_MIN, settings.timeouts().call().toMillis());
    this.syncsMembers = settings.routing() == ChannelSettings.Routing.MEMBER_LIST;
  }

  /** Starts to connect. */
  void open() {
    execute(() -> configuredEndpoints.forEach(this::connect));
    execute(this::scheduleMemberSync);
  }

  /** Takes the configured endpoints from DNS. */
  void discover(ChannelSettings.SrvQuery query) {
    lastFailures = "the SRV records of " + query.domain() + " are being looked up";
    execute(new SrvResolver(query, dialer, this)::run);
  }

  /** Otherwise a client whose calls all succeed would not learn of new members. */
  private void scheduleMemberSync() {
    if (syncsMembers && !isClosed) {
      schedule(
          MEMBER_SYNC_MILLIS,
          () -> {
            probeAll();
            scheduleMemberSync();
          });
    }
  }

  /** Probes the ready members. Thread-safe. */
  void probeAll() {
    execute(() -> List.copyOf(subchannels.values()).forEach(Subchannel::probe));
  }

  /** Replaces the configured endpoints. Advertised ones stay if the new ones allow them. */
  void reconfigure(List<Endpoint> endpoints) {
    List<Endpoint> former = configuredEndpoints;
    configuredEndpoints = endpoints;
    endpoints.forEach(this::connect);
    for (Endpoint known : List.copyOf(subchannels.keySet())) {
      if (!endpoints.contains(known)
          && (former.contains(known) || usable(known.toString()).isEmpty())) {
        drop(known);
      }
    }
  }

  /** Reports {@code why} unless there are endpoints from an earlier lookup. */
  void onDiscoveryFailed(String why) {
    if (subchannels.isEmpty()) {
      lastFailures = why;
      states.update(Status.UNAVAILABLE, why);
    }
  }

  boolean isConfigured(Endpoint endpoint) {
    return configuredEndpoints.contains(endpoint);
  }

  boolean syncsMembers() {
    return syncsMembers;
  }

  /** The subchannels that another one can be compared with. They all have the same store. */
  List<Subchannel> witnesses() {
    return witnesses;
  }

  void onOtherStore(Endpoint endpoint) {
    listeners.forEach(listener -> listener.onOtherStore(endpoint));
  }

  boolean hasReadyMembers() {
    return ready.length > 0;
  }

  /** Whether another endpoint than that of {@code subchannel} is ready. Thread-safe. */
  boolean hasAlternativeTo(Subchannel subchannel) {
    Subchannel[] all = ready;
    return all.length > 1 || (all.length == 1 && !all[0].endpoint().equals(subchannel.endpoint()));
  }

  /** The silence after which a member with watches is probed. */
  long watchSilenceMillis() {
    return watchSilenceMillis;
  }

  /** How long an overdue dial or probe may go on beside those that replace it. */
  long overdueMillisMax() {
    return overdueMillisMax;
  }

  /**
   * How long the client waits for {@code subchannel} because of a slow link. A slow member gets no
   * more time than a ready one that is faster. Thread-safe.
   */
  long patienceMillisFor(Subchannel subchannel) {
    long millis = subchannel.patienceMillis();
    for (Subchannel each : ready) {
      millis = Math.min(millis, each.patienceMillis());
    }
    return millis;
  }

  /** Whether another subchannel leads to a voter, or may be about to. */
  boolean mayHaveVoterBeside(Subchannel subchannel) {
    return select(each -> each != subchannel && each.eligibility().mayBeVoter()).length > 0;
  }

  /** Whether no endpoint led to a voter, as of the last change. Thread-safe. */
  boolean hadOnlyReplicas() {
    return hadOnlyReplicas;
  }

  boolean isClosed() {
    return isClosed;
  }

  private void connect(Endpoint endpoint) {
    if (!isClosed && refusal == null && !subchannels.containsKey(endpoint)) {
      Subchannel subchannel = new Subchannel(endpoint, dialer, this, store);
      subchannels.put(endpoint, subchannel);
      subchannel.dial();
      onStateChanged();
    }
  }

  /**
   * Picks the next subchannel for a call; null if none can serve it.
   *
   * @param avoided is picked only if there is no other
   */
  @Nullable Subchannel pick(RpcMethod<?, ?> method, @Nullable Subchannel avoided) {
    Subchannel[] from = candidates(method);
    if (from.length == 0) {
      return null;
    }
    int index = Math.floorMod(nextIndex.getAndIncrement(), from.length);
    Subchannel picked = from[index];
    return picked == avoided ? from[(index + 1) % from.length] : picked;
  }

  /**
   * The ready subchannels. If there are none, those that suffice for {@code method}. An urgent call
   * tries a suspected member, whose probe may only be waiting behind a backlog of other calls.
   */
  private Subchannel[] candidates(RpcMethod<?, ?> method) {
    Idempotency idempotency = method.idempotency();
    Subchannel[] best = ready;
    if (best.length == 0 && idempotency == Idempotency.LOGIN) {
      return awaitingLogin;
    }
    if (best.length == 0
        && (method.isUrgent()
            || idempotency == Idempotency.SERIALIZABLE
            || idempotency == Idempotency.ANY_ENDPOINT)) {
      best = members;
    }
    return best.length == 0 && idempotency == Idempotency.ANY_ENDPOINT ? connected : best;
  }

  /** Starts {@code call} on a subchannel, as soon as one can serve it. */
  void enqueue(PendingCall call) {
    execute(() -> {
      if (isClosed) {
        call.reject(Code.CANCELLED, "the client is closed");
      } else if (refusal != null) {
        call.reject(Code.FAILED_PRECONDITION, refusal);
      } else if (tryStart(call)) {
        return;
      } else if (hasRoom(queueOf(call))) {
        queueOf(call).add(call);
      } else {
        call.reject(
            Code.UNAVAILABLE,
            PENDING_CALLS_MAX + " calls are already waiting; " + describeFailures());
      }
    });
  }

  private Queue<PendingCall> queueOf(PendingCall call) {
    if (call.method().isUrgent()) {
      return pendingUrgent;
    }
    return call instanceof MemberStream ? pendingStreams : pendingCalls;
  }

  private static boolean hasRoom(Queue<PendingCall> pending) {
    if (pending.size() >= PENDING_CALLS_MAX) {
      pending.removeIf(PendingCall::isOver);
    }
    return pending.size() < PENDING_CALLS_MAX;
  }

  /** Ends {@code call} if it is still queued. */
  void remove(PendingCall call, String why) {
    execute(() -> {
      if (queueOf(call).remove(call)) {
        call.reject(Code.CANCELLED, why);
      }
    });
  }

  /** Why each endpoint is not ready, for error messages; as of the last change. Thread-safe. */
  String describeFailures() {
    return lastFailures;
  }

  /** The state of a subchannel has changed. */
  void onStateChanged() {
    hadOnlyReplicas = select(each -> each.eligibility().mayBeVoter()).length == 0;
    ready = select(Subchannel::isReady);
    members = select(each -> each.eligibility().isMember());
    connected = select(Subchannel::isConnected);
    awaitingLogin = select(each -> each.is(State.AWAITING_LOGIN) && each.isConnected());
    boolean hadWitnesses = !witnesses.isEmpty();
    witnesses = List.of(select(Subchannel::isWitness));
    if (hadWitnesses == witnesses.isEmpty()) {
      IoThreads.execute(
          threads.firstLoop(),
          () -> List.copyOf(subchannels.values()).forEach(Subchannel::reconsider));
    }
    if (ready.length > 0) {
      List<String> names = Stream.of(ready).map(each -> each.endpoint().toString()).toList();
      states.update(Status.READY, String.join(", ", names));
    } else if (!subchannels.isEmpty()) {
      lastFailures = describe();
      boolean hasFailed =
          select(each -> each.eligibility().hasFailed()).length == subchannels.size();
      states.update(hasFailed ? Status.UNAVAILABLE : Status.CONNECTING, lastFailures);
    }
    detectReplacement();
    if (connected.length > 0) {
      queues.forEach(queue -> startPending(queue, queue.size()));
    }
  }

  private Subchannel[] select(Predicate<Subchannel> which) {
    return subchannels.values().stream().filter(which).toArray(Subchannel[]::new);
  }

  ConnectionStates states() {
    return states;
  }

  AuthTokens tokens() {
    return tokens;
  }

  /** Makes all later calls fail if the store is replaced, instead of joining the new one. */
  void neverRejoin() {
    rejoins = false;
  }

  private ReplacementDetector.OwnState ownState() {
    if (ready.length > 0) {
      return ReplacementDetector.OwnState.READY;
    } else if (members.length > 0) {
      return ReplacementDetector.OwnState.CONNECTED;
    }
    return subchannels.values().stream().allMatch(each -> each.is(State.FOREIGN))
        ? ReplacementDetector.OwnState.ABSENT
        : ReplacementDetector.OwnState.SILENT;
  }

  private void detectReplacement() {
    List<ReplacementDetector.ForeignMember> foreignMembers = new ArrayList<>();
    for (Subchannel subchannel : subchannels.values()) {
      if (configuredEndpoints.contains(subchannel.endpoint())) {
        subchannel.eligibility().foreignMember().ifPresent(foreignMembers::add);
      }
    }
    ReplacementDetector.View view =
        new ReplacementDetector.View(foreignMembers, configuredEndpoints.size(), ownState());
    ReplacementDetector.Replacement next = detector.decide(view).orElse(null);
    if (next == null) {
      presumed = null;
    } else if (next.isCertain()) {
      join(next);
    } else if (!next.equals(presumed)) {
      presumed = next;
      schedule(silenceMillisMax(), () -> joinIfStillPresumed(next));
    }
  }

  private long silenceMillisMax() {
    long millis = SILENCE_MILLIS_MAX;
    for (Subchannel each : subchannels.values()) {
      millis = Math.max(millis, SILENCE_RESPONSES_MAX * each.patienceMillis());
    }
    return millis;
  }

  @SuppressWarnings("ReferenceEquality") // An equal one was presumed later, and has its own timer.
  private void joinIfStillPresumed(ReplacementDetector.Replacement replacement) {
    if (presumed == replacement) {
      join(replacement);
    }
  }

  private void join(ReplacementDetector.Replacement replacement) {
    replaceStore(
        replacement.clusterId(),
        replacement.clusterId() == store.clusterId()
            ? "the endpoints belong to another store with the same cluster ID"
            : "the endpoints belong to cluster "
                + Long.toHexString(replacement.clusterId())
                + " instead of "
                + Long.toHexString(store.clusterId()));
  }

  /**
   * Forgets the store and its members, and joins cluster {@code id} at the configured endpoints.
   */
  void replaceStore(long id, String why) {
    List<Subchannel> former = List.copyOf(subchannels.values());
    subchannels.clear();
    store = new KnownStore(id);
    detector = new ReplacementDetector();
    onStateChanged();
    List.copyOf(listeners).forEach(listener -> listener.onStoreReplaced(why));
    former.forEach(Subchannel::close);
    if (rejoins) {
      configuredEndpoints.forEach(this::connect);
      return;
    }
    String text = "the store was replaced: " + why;
    refusal = text;
    lastFailures = text;
    states.update(Status.UNAVAILABLE, text);
    rejectPending(Code.FAILED_PRECONDITION, text);
  }

  private String describe() {
    List<String> all = new ArrayList<>();
    subchannels.forEach((endpoint, subchannel) ->
        all.add(endpoint + ": " + subchannel.eligibility().lastFailure()));
    return String.join("; ", all);
  }

  private void startPending(Queue<PendingCall> pending, int count) {
    for (int left = count; left > 0 && !pending.isEmpty(); left--) {
      PendingCall call = pending.remove();
      if (!call.isOver() && !tryStart(call)) {
        pending.add(call);
      }
    }
  }

  /** Gives the room of a stream to a waiting one; later, since its connection may be closing. */
  void onStreamEnded() {
    if (!pendingStreams.isEmpty()) {
      IoThreads.execute(threads.firstLoop(), () -> startPending(pendingStreams, 1));
    }
  }

  /** Returns false if {@code call} has to wait. */
  private boolean tryStart(PendingCall call) {
    Subchannel picked = pick(call.method(), null);
    if (picked != null && call instanceof MemberStream && !picked.hasRoomFor(call.method())) {
      return tryStartBeside(picked, call);
    }
    return tryStartOn(picked, call);
  }

  /** Finds or makes room for a stream that does not fit on {@code full}. */
  private boolean tryStartBeside(Subchannel full, PendingCall stream) {
    Subchannel[] all = candidates(stream.method());
    Predicate<Subchannel> hasRoom = each -> each.hasRoomFor(stream.method());
    for (Subchannel each : all) {
      if (tryStartOn(hasRoom.test(each) ? each : each.overflow().pick(hasRoom), stream)) {
        return true;
      }
    }
    boolean grows = false;
    for (Subchannel each : all) {
      grows |= each.overflow().grow();
    }
    if (!grows) {
      stream.reject(
          Code.RESOURCE_EXHAUSTED,
          "too many watches and streams: "
              + full.endpoint()
              + " allows "
              + full.streamsMax()
              + " streams on each of "
              + Overflow.CONNECTIONS_MAX
              + " connections; raise --max-concurrent-streams or the proxy's limit");
    }
    return !grows;
  }

  private static boolean tryStartOn(@Nullable Subchannel subchannel, PendingCall call) {
    Http2ClientConnection connection = subchannel == null ? null : subchannel.connection();
    if (subchannel == null || connection == null) {
      return false;
    }
    call.startOn(subchannel, connection);
    return true;
  }

  /** The client has a new auth token. */
  void onLogin() {
    execute(() -> List.copyOf(subchannels.values()).forEach(Subchannel::onLogin));
  }

  /**
   * The endpoint for a URL that a member advertises, if this client may use it. It takes one
   * without TLS only if it was configured with such a one, since it would send its password and
   * data in clear. A socket is a file on the member's machine, and a client of sockets alone is not
   * meant to use the network.
   */
  private Optional<Endpoint> usable(String url) {
    Endpoint advertised;
    try {
      advertised = Endpoint.parse(url);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    boolean isAllowed =
        !advertised.isUnix()
            && configuredEndpoints.stream()
                .anyMatch(own -> !own.isUnix() && (advertised.isTls() || !own.isTls()));
    return isAllowed ? Optional.of(advertised) : Optional.empty();
  }

  /** Updates the endpoints from the member list of the cluster. */
  void updateMembers(List<String> clientUrls, long voters) {
    if (!syncsMembers || clientUrls.isEmpty()) {
      return;
    }
    Set<Endpoint> advertised = new LinkedHashSet<>();
    clientUrls.forEach(url -> usable(url).ifPresent(advertised::add));
    // A sole voter is connected already.
    if (voters > 1) {
      advertised.forEach(this::connect);
    }
    // A configured endpoint may be the only route to a member that advertises another URL.
    for (Endpoint known : List.copyOf(subchannels.keySet())) {
      if (!advertised.contains(known) && !configuredEndpoints.contains(known)) {
        drop(known);
      }
    }
  }

  private void drop(Endpoint endpoint) {
    Subchannel subchannel = subchannels.remove(endpoint);
    if (subchannel != null) {
      subchannel.close();
      onStateChanged();
    }
  }

  RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  /** Runs {@code work} on the first I/O thread; drops it after the client was closed. */
  void execute(Runnable work) {
    if (threads.firstLoop().inEventLoop()) {
      work.run();
      return;
    }
    IoThreads.execute(threads.firstLoop(), work);
  }

  /** Runs {@code work} on the first I/O thread after {@code millis}. */
  void schedule(long millis, Runnable work) {
    threads.schedule(millis, work);
  }

  long nanoTime() {
    return threads.clock().nanoTime();
  }

  /** Closes all subchannels, and ends the calls that wait for one. */
  void close() {
    isClosed = true;
    ready = NONE;
    members = NONE;
    connected = NONE;
    presumed = null;
    List<Subchannel> all = List.copyOf(subchannels.values());
    subchannels.clear();
    all.forEach(Subchannel::close);
    rejectPending(Code.CANCELLED, "the client is closed");
  }

  private void rejectPending(Code code, String why) {
    for (Queue<PendingCall> pending : queues) {
      for (PendingCall call = pending.poll(); call != null; call = pending.poll()) {
        call.reject(code, why);
      }
    }
  }
}
