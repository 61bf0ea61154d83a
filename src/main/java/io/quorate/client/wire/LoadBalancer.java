package io.quorate.client.wire;

import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.RpcMethod.Idempotency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Picks a ready subchannel for each call, round-robin. While none is ready, calls are queued, at
 * most {@value #PENDING_CALLS_MAX} of them, each until its own deadline.
 *
 * <p>{@link #pick} is thread-safe and reads one array. Everything else runs on the first I/O thread
 * of the client.
 */
final class LoadBalancer {
  /** The largest number of calls that wait for a ready subchannel. */
  static final int PENDING_CALLS_MAX = 20_000;

  private static final Subchannel[] NONE = {};

  private final IoThreads threads;
  private final Dialer dialer;
  private final boolean syncsMembers;
  private final Map<Endpoint, Subchannel> subchannels = new LinkedHashMap<>();
  private final Queue<PendingCall> pending = new ArrayDeque<>();
  private final AtomicInteger nextIndex =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << 20));
  private volatile Subchannel[] ready = NONE;
  private volatile Subchannel[] members = NONE;
  private volatile Subchannel[] connected = NONE;
  private volatile boolean isClosed;
  private volatile String lastFailures = "no endpoint was dialled yet";
  private final List<Endpoint> configuredEndpoints;
  private long clusterId;

  /** A call or stream that waits for a subchannel. */
  interface PendingCall {
    /** Whether it has ended and can be dropped. */
    boolean isOver();

    /** Which subchannels can serve it. */
    Idempotency idempotency();

    /** Starts the call on {@code subchannel}, over its present connection. */
    void startOn(Subchannel subchannel, Http2ClientConnection connection);

    /** Ends the call: no subchannel will serve it. */
    void reject(Code code, String why);
  }

  /**
   * Creates a load balancer without connections.
   *
   * @param endpoints the configured endpoints
   * @param syncsMembers whether the endpoints follow the cluster's member list
   */
  LoadBalancer(IoThreads threads, Dialer dialer, List<Endpoint> endpoints, boolean syncsMembers) {
    this.configuredEndpoints = endpoints;
    this.threads = threads;
    this.dialer = dialer;
    this.syncsMembers = syncsMembers;
  }

  /** Starts to connect. */
  void open() {
    execute(() -> configuredEndpoints.forEach(this::connect));
  }

  private void connect(Endpoint endpoint) {
    if (!isClosed && !subchannels.containsKey(endpoint)) {
      Subchannel subchannel = new Subchannel(endpoint, dialer, this);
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
  @Nullable Subchannel pick(Idempotency idempotency, @Nullable Subchannel avoided) {
    Subchannel[] from = candidates(idempotency);
    if (from.length == 0) {
      return null;
    }
    int index = Math.floorMod(nextIndex.getAndIncrement(), from.length);
    Subchannel picked = from[index];
    return picked == avoided ? from[(index + 1) % from.length] : picked;
  }

  /** The ready subchannels. If there are none, those that suffice for {@code idempotency}. */
  private Subchannel[] candidates(Idempotency idempotency) {
    Subchannel[] best = ready;
    if (best.length == 0
        && (idempotency == Idempotency.SERIALIZABLE || idempotency == Idempotency.ANY_ENDPOINT)) {
      best = members;
    }
    return best.length == 0 && idempotency == Idempotency.ANY_ENDPOINT ? connected : best;
  }

  /** Starts {@code call} on a subchannel, as soon as one can serve it. */
  void enqueue(PendingCall call) {
    execute(
        () -> {
          if (isClosed) {
            call.reject(Code.CANCELLED, "the client is closed");
          } else if (tryStart(call)) {
            return;
          } else if (hasRoom()) {
            pending.add(call);
          } else {
            call.reject(
                Code.RESOURCE_EXHAUSTED,
                PENDING_CALLS_MAX + " calls are already waiting; " + describeFailures());
          }
        });
  }

  private boolean hasRoom() {
    if (pending.size() >= PENDING_CALLS_MAX) {
      pending.removeIf(PendingCall::isOver);
    }
    return pending.size() < PENDING_CALLS_MAX;
  }

  /** Ends {@code call} if it is still queued. */
  void remove(PendingCall call, String why) {
    execute(
        () -> {
          if (pending.remove(call)) {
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
    ready = subchannels.values().stream().filter(Subchannel::isReady).toArray(Subchannel[]::new);
    members = subchannels.values().stream().filter(Subchannel::isMember).toArray(Subchannel[]::new);
    connected =
        subchannels.values().stream().filter(Subchannel::isConnected).toArray(Subchannel[]::new);
    if (ready.length == 0) {
      lastFailures = describe();
    }
    startPending();
  }

  private String describe() {
    List<String> all = new ArrayList<>();
    subchannels.forEach(
        (endpoint, subchannel) -> all.add(endpoint + ": " + subchannel.lastFailure()));
    return String.join("; ", all);
  }

  private void startPending() {
    if (connected.length == 0 || pending.isEmpty()) {
      return;
    }
    for (int left = pending.size(); left > 0; left--) {
      PendingCall call = pending.remove();
      if (call.isOver()) {
        continue;
      }
      if (!tryStart(call)) {
        pending.add(call);
      }
    }
  }

  private boolean tryStart(PendingCall call) {
    Subchannel subchannel = pick(call.idempotency(), null);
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

  /** Whether {@code id} is the client's cluster: the first one that a member named. */
  boolean isOwnCluster(long id) {
    return clusterId == 0 || clusterId == id;
  }

  long clusterId() {
    return clusterId;
  }

  /**
   * Updates the endpoints from the member list of cluster {@code id}. A client whose configured
   * endpoints all use TLS takes no others, since it would send its password and data in clear.
   */
  void updateMembers(long id, List<String> clientUrls) {
    clusterId = id;
    if (!syncsMembers || clientUrls.isEmpty()) {
      return;
    }
    Set<Endpoint> advertised = new LinkedHashSet<>();
    for (String url : clientUrls) {
      try {
        advertised.add(Endpoint.parse(url));
      } catch (IllegalArgumentException e) {
        // A member that has not started has no URL, and some URLs cannot be used by this client.
      }
    }
    if (configuredEndpoints.stream().allMatch(Endpoint::isTls)) {
      advertised.removeIf(endpoint -> !endpoint.isTls());
    }
    advertised.forEach(this::connect);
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
  Optional<ScheduledFuture<?>> schedule(long millis, Runnable work) {
    try {
      return Optional.of(threads.firstLoop().schedule(work, millis, TimeUnit.MILLISECONDS));
    } catch (RejectedExecutionException e) {
      return Optional.empty();
    }
  }

  /** Closes all subchannels, and ends the calls that wait for one. */
  void close() {
    isClosed = true;
    ready = NONE;
    members = NONE;
    connected = NONE;
    List<Subchannel> all = List.copyOf(subchannels.values());
    all.forEach(Subchannel::close);
    for (PendingCall call = pending.poll(); call != null; call = pending.poll()) {
      call.reject(Code.CANCELLED, "the client is closed");
    }
  }
}
