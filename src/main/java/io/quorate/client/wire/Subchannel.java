package io.quorate.client.wire;

import io.quorate.client.wire.eligibility.Eligibility;
import io.quorate.client.wire.eligibility.Eligibility.Role;
import io.quorate.client.wire.eligibility.Eligibility.State;
import io.quorate.client.wire.eligibility.KnownStore;
import io.quorate.client.wire.eligibility.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One endpoint as calls and streams use it. A {@link Reconnector} keeps its connection, a {@link
 * Prober} questions the member on that connection, and {@link Eligibility} decides from the answers
 * whether the member gets calls.
 *
 * <p>It runs on the first I/O thread of the client; other threads may call only the methods that
 * are documented as thread-safe.
 */
final class Subchannel {
  /** Streams that have no other member to go to outlast this many failed probes. */
  private static final int FAILED_PROBES_MAX = 2;

  /** With fewer free streams, health reports and renewals would leave none for calls. */
  private static final int FREE_STREAMS_MIN = 3;

  /** A response is late after this many round trips. */
  private static final int ROUND_TRIPS_MAX = 2;

  /** A member with watches is probed at this interval, even if it keeps sending. */
  static final long WATCH_PROBE_MILLIS = 5_000;

  private final Endpoint endpoint;
  private final LoadBalancer balancer;
  private final KnownStore store;
  private final Reconnector reconnector;
  private final Eligibility eligibility = new Eligibility();

  /** Further connections to this endpoint, for streams beyond the server's limit. */
  private final Overflow overflow;

  /** Whether it belongs to the {@link Overflow} of another subchannel, and gets no calls. */
  private final boolean isOverflow;

  /** The open streams, including the health stream. Unary calls and probes are not tracked. */
  private final Set<MemberStream<?, ?>> streams = new HashSet<>();

  /** Whether {@link #guardWatches} is scheduled. At most one such timer is pending. */
  private boolean isGuardingWatches;

  /** The prober of the established connection; null while there is none. */
  private @Nullable Prober prober;

  /** How long the latest probe took, or the dial if no probe has been answered since. */
  private volatile long roundTripNanos;

  /** When that response arrived. */
  private volatile long measuredNanos;

  Subchannel(Endpoint endpoint, Dialer dialer, LoadBalancer balancer, KnownStore store) {
    this(endpoint, dialer, balancer, store, false);
  }

  private Subchannel(
      Endpoint endpoint,
      Dialer dialer,
      LoadBalancer balancer,
      KnownStore store,
      boolean isOverflow) {
    this.isOverflow = isOverflow;
    this.overflow =
        new Overflow(balancer, () -> new Subchannel(endpoint, dialer, balancer, store, true));
    this.store = store;
    this.endpoint = endpoint;
    this.balancer = balancer;
    this.reconnector = new Reconnector(this, dialer, balancer);
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** The store that the member must have. Thread-safe. */
  KnownStore store() {
    return store;
  }

  /** The present connection; null while there is none. Thread-safe. */
  @Nullable Http2ClientConnection connection() {
    return reconnector.connection();
  }

  Eligibility eligibility() {
    return eligibility;
  }

  @Nullable Prober prober() {
    return prober;
  }

  boolean is(State state) {
    return eligibility.state() == state;
  }

  /** Whether the member gets calls. */
  boolean isReady() {
    return eligibility.isReady();
  }

  /** Whether it is connected to a member that is not known to be of another cluster. */
  boolean isConnected() {
    return eligibility.hasConnection()
        && !is(State.FOREIGN)
        && eligibility.isPlausible(isAddressTrusted());
  }

  boolean isAddressTrusted() {
    return balancer.isConfigured(endpoint) || store.isReachedDirectly();
  }

  /** Whether other members can be compared with this one. */
  boolean isWitness() {
    return is(State.READY)
        && eligibility.role() == Role.VOTER
        && prober != null
        && prober.hasRoute();
  }

  /** Whether the member is a read replica, and the client has no voter to turn to. Thread-safe. */
  boolean isLastResort() {
    return eligibility.role() == Role.LEARNER && balancer.hadOnlyReplicas();
  }

  /** Starts to connect, and reconnects until the subchannel is closed. */
  void dial() {
    reconnector.dial();
  }

  /** How long the member may need to respond, judging by its latest response. Thread-safe. */
  long patienceMillis() {
    return ROUND_TRIPS_MAX * TimeUnit.NANOSECONDS.toMillis(roundTripNanos);
  }

  void onRoundTrip(long nanos) {
    roundTripNanos = nanos;
    measuredNanos = balancer.nanoTime();
  }

  void onConnected(Http2ClientConnection http, long dialNanos) {
    onRoundTrip(dialNanos);
    prober = new Prober(this, http, balancer);
    run(eligibility.onConnected());
  }

  void onDisconnected(String why, boolean isColdStart) {
    prober = null;
    eligibility.onDisconnected(why, isColdStart);
    balancer.onStateChanged();
  }

  private void run(List<Step> steps) {
    if (prober != null) {
      prober.run(steps);
    }
  }

  /** Reports that a call got no good response. Thread-safe. */
  void suspect(String why) {
    balancer.execute(() -> run(eligibility.onSuspected(why)));
  }

  /**
   * Probes a ready member. Concurrent callers share one probe, and none cuts short that of another.
   * Thread-safe.
   */
  void probe() {
    balancer.execute(() -> {
      if (prober != null && is(State.READY) && streams.size() < streamsMax()) {
        prober.probeUnlessPending();
      }
    });
  }

  /** Checks the revision of the member again. Thread-safe. */
  void verifyStore() {
    balancer.execute(() -> run(eligibility.onRevisionDoubted()));
  }

  /** The witnesses or the auth token have changed, so an unverified member has another chance. */
  void reconsider() {
    if (prober != null && is(State.UNVERIFIED)) {
      prober.probeWithoutBackoff();
    }
  }

  /** The client has a new auth token, so a probe may now identify the member. */
  void onLogin() {
    reconsider();
    run(eligibility.onNewToken());
  }

  Overflow overflow() {
    return overflow;
  }

  /** The server's limit of streams on the present connection; 0 without one. */
  int streamsMax() {
    return prober == null ? 0 : prober.http().streamsMax();
  }

  /**
   * Streams may never end, so they get only half of what the server allows, and the rest is left to
   * calls and renewals. A connection without calls only keeps room for a probe.
   */
  boolean hasRoomFor(RpcMethod<?, ?> method) {
    int limit = streamsMax();
    if (isOverflow) {
      return streams.size() < Math.max(1, limit - 1);
    }
    return streams.size() < (method.isUrgent() ? limit - 1 : limit / 2);
  }

  boolean hasRoomForHealth() {
    return !isOverflow && hasSpareStream();
  }

  boolean hasSpareStream() {
    return streamsMax() - streams.size() >= FREE_STREAMS_MIN;
  }

  boolean hasStreams() {
    return !streams.isEmpty();
  }

  void addStream(MemberStream<?, ?> stream) {
    streams.add(stream);
    if (stream.isWatch() && !isGuardingWatches) {
      isGuardingWatches = true;
      balancer.schedule(balancer.watchSilenceMillis(), this::guardWatches);
    }
  }

  /**
   * A paused member looks like one without events, and a stuck one may still send something. One
   * probe finds that out for all watches of the connection.
   */
  private void guardWatches() {
    isGuardingWatches = streams.stream().anyMatch(MemberStream::isWatch);
    if (!isGuardingWatches) {
      return;
    }
    long millis = balancer.watchSilenceMillis();
    if (TimeUnit.NANOSECONDS.toMillis(balancer.nanoTime() - measuredNanos) >= WATCH_PROBE_MILLIS) {
      probe();
    } else if (prober != null) {
      Http2ClientConnection http = prober.http();
      http.execute(() -> {
        if (http.isSilentFor(TimeUnit.MILLISECONDS.toNanos(millis))) {
          probe();
        }
      });
    }
    balancer.schedule(millis, this::guardWatches);
  }

  void removeStream(MemberStream<?, ?> stream) {
    streams.remove(stream);
    balancer.onStreamEnded();
  }

  void cancelStreams(Predicate<MemberStream<?, ?>> which, String why) {
    streams.stream().filter(which).toList().forEach(stream -> stream.cancel(why));
  }

  /** Ends the streams of a member that has failed a probe, so that they resume on another. */
  void evictStreams(Http2ClientConnection http, String why) {
    boolean canMove = balancer.hasAlternativeTo(this);
    if (canMove || eligibility.failedProbes() >= FAILED_PROBES_MAX) {
      List<MemberStream<?, ?>> all = List.copyOf(streams);
      long since = balancer.nanoTime() - Prober.PROBE_NANOS_MAX;
      http.execute(() -> {
        if (canMove || http.isSilentFor(http.uploadNanos())) {
          all.forEach(stream -> stream.cancelUnlessTransferring(since, why));
        }
      });
    }
  }

  void close() {
    prober = null;
    eligibility.onClosed();
    balancer.onStateChanged();
    overflow.close();
    reconnector.close();
  }
}
