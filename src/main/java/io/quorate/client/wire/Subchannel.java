package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.StoreCheck.Route;
import io.quorate.client.wire.StoreCheck.Verdict;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection to one endpoint, and whether its member is ready for calls. It runs on the first
 * I/O thread of the client; other threads may call only the listener methods and those that are
 * documented as thread-safe.
 *
 * <p>A member is ready after it has shown, on the present connection, that it is a voter of the
 * cluster. It is no longer ready when its health service reports NOT_SERVING, or when it is
 * suspected because a call got no good response. Then it is probed with growing back-off, and is
 * ready again when it responds; a suspected member must also show that it reaches a leader.
 *
 * <p>On each connection the member must also show that its store has the highest revision that the
 * client has seen. One that is behind is suspected, since it may only lag. If it is still behind in
 * a linearizable request, the revision of the whole cluster went back: the store is another one.
 *
 * <p>All ready members have the same store. Where the addresses leave a doubt, a member joins them
 * only after a {@link StoreCheck}.
 *
 * <p>The fields of this class outlive a connection. Those of {@link Connected} start afresh with
 * each one, because another process may answer at the same address. These invariants hold between
 * tasks:
 *
 * <ul>
 *   <li>{@link #state} alternates between {@code CONNECTING} and a new {@link Connected}, until it
 *       becomes {@code CLOSED}, which is final.
 *   <li>While the state is a {@link Connected}, {@link #connection} is its {@code http}. Once the
 *       state is {@code CLOSED}, the connection is null.
 *   <li>{@link #isLearner} and {@link #isVoter} are both false until a member of the cluster first
 *       identifies itself. From then on, exactly one is true.
 *   <li>Only the result of the latest probe on the present connection has an effect.
 *   <li>Only {@code markReady} makes a member {@code READY}. That does not imply that it is
 *       identified: a member that refuses the probe may also become ready, so that calls receive
 *       the refusal.
 * </ul>
 */
final class Subchannel implements Http2ClientConnection.Listener {
  /** How long a probe may take. */
  static final long PROBE_MILLIS_MAX = 1_000;

  private static final long PROBE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(PROBE_MILLIS_MAX);

  /** Streams that have no other member to go to outlast this many failed probes. */
  private static final int FAILED_PROBES_MAX = 2;

  /** With fewer free streams, health reports and renewals would leave none for calls. */
  private static final int FREE_STREAMS_MIN = 3;

  /** The interval between checks for a silent connection. */
  private static final long KEEPALIVE_CHECK_MILLIS = 5_000;

  /**
   * A connection with exchanges in flight is pinged after this silence; members allow one ping in 5
   * s.
   */
  private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The interval at which a ready member is asked for the member list. */
  private static final long MEMBER_SYNC_MILLIS = 30_000;

  /** How long the response to a ping may take. */
  private static final long PING_MILLIS_MAX = 3_000;

  /** A connection that lasted this long counts as stable. */
  private static final long STABLE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  /** Reports the member's own revision, and needs no permission. */
  private static final TxnRequest LOCAL_REVISION = TxnRequest.getDefaultInstance();

  /**
   * Reports the cluster's revision: the nested transaction makes it linearizable, even where a
   * proxy answers member lists itself and spreads requests over the members.
   */
  private static final TxnRequest CLUSTER_REVISION =
      TxnRequest.newBuilder()
          .addSuccess(RequestOp.newBuilder().setRequestTxn(LOCAL_REVISION))
          .build();

  private static final Backoff REDIAL_BACKOFF = new Backoff(50, 1_000);
  private static final Backoff PROBE_BACKOFF = new Backoff(100, 2_000);
  private static final Backoff CHECK_BACKOFF = new Backoff(500, 30_000);

  private final Endpoint endpoint;
  private final Dialer dialer;
  private final LoadBalancer balancer;
  private final KnownStore store;

  /** Further connections to this endpoint, for streams beyond the server's limit. */
  private final Overflow overflow;

  /** Whether it belongs to the {@link Overflow} of another subchannel, and gets no calls. */
  private final boolean isOverflow;

  /** The open streams, including the health stream. Unary calls and probes are not tracked. */
  private final Set<GrpcStream<?, ?>> streams = new HashSet<>();

  /**
   * The reason for the last change of state or eligibility, for error messages; empty if {@code
   * READY}.
   */
  private String lastFailure = "not connected yet";

  /** Whether an attempt to reach the member has failed since it was last ready. */
  private boolean hasFailed;

  /**
   * Whether the endpoint has rejected a new token that a ready member accepts. If it turns out to
   * belong to another cluster, that cluster ran at the same time as ours, which tells the {@link
   * ReplacementDetector} that it is probably no replacement. Cleared when the member is accepted.
   */
  private boolean hasCoexisted;

  /**
   * The number of probes scheduled with back-off since the member last became ready. It determines
   * the next delay, and when streams without an alternative are cancelled.
   */
  private int failedProbes;

  /** Whether {@link #guardWatches} is scheduled. At most one such timer is pending. */
  private boolean isGuardingWatches;

  /** Which store the endpoint had when that was last known, on any connection. */
  private Verdict lastVerdict = Verdict.UNKNOWN;

  /**
   * Whether the member last identified itself as a learner. Read replicas are the only learners
   * that answer the probe. Volatile for {@link #isLastResort}.
   */
  private volatile boolean isLearner;

  /** Whether the member last identified itself as a voter. */
  private boolean isVoter;

  /** The number of dials so far, by which the timeout of an earlier dial is recognized as stale. */
  private long dials;

  /** When the latest dial began, by the balancer's clock. */
  private long dialledNanos;

  /**
   * The number of consecutive dials that ended within {@link #STABLE_NANOS_MIN}. It determines the
   * back-off.
   */
  private int redials;

  /** Changed only by {@link #setState}, which notifies the balancer. */
  private State state = Unconnected.CONNECTING;

  /**
   * The connection that is established or being dialled; null between dials and after closing. Only
   * its events change the state.
   */
  private volatile @Nullable Http2ClientConnection connection;

  private sealed interface State permits Unconnected, Connected {}

  private enum Unconnected implements State {
    CONNECTING,
    CLOSED
  }

  /** Whether the connected member may get calls, and if not, why. */
  private sealed interface Eligibility permits Status, OtherCluster {}

  private record OtherCluster(ReplacementDetector.ForeignMember member) implements Eligibility {}

  private enum Status implements Eligibility {
    /** The member has not identified itself. */
    UNIDENTIFIED,
    /** The member identifies itself only after a login, which is the only call that it gets. */
    AWAITING_LOGIN,
    /** The member has the ID of the cluster, but has not shown that it has the same store. */
    UNVERIFIED,
    /**
     * The member responded to a probe and is a voter, or a read replica in a client without one.
     */
    READY,
    /** The member was ready, and a call got no good response since. */
    SUSPECTED,
    /** The member is a learner: it only gets requests about itself. */
    LEARNER
  }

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
    this.dialer = dialer;
    this.balancer = balancer;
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
    return connection;
  }

  private boolean is(Status status) {
    return state instanceof Connected now && now.eligibility == status;
  }

  private boolean isServing() {
    return !(state instanceof Connected now) || now.isServing;
  }

  /** Whether the member gets calls. */
  boolean isReady() {
    return is(Status.READY) && isServing();
  }

  /** Whether it is connected to a voter of the cluster, ready or not. */
  boolean isMember() {
    return is(Status.READY) || is(Status.SUSPECTED);
  }

  /** Whether it is connected to a member that is not known to be of another cluster. */
  boolean isConnected() {
    return state instanceof Connected now
        && !(now.eligibility instanceof OtherCluster)
        && isPlausible();
  }

  /** Whether the endpoint may be used while there is no ready member to compare it with. */
  boolean isPlausible() {
    return lastVerdict == Verdict.UNKNOWN
        ? balancer.isConfigured(endpoint) || store.isReachedDirectly()
        : lastVerdict == Verdict.SAME;
  }

  /** Whether other members can be compared with this one. */
  boolean isWitness() {
    return is(Status.READY) && isVoter && state instanceof Connected now && now.route != null;
  }

  /** The witnesses or the auth token have changed, so an unverified member has another chance. */
  void reconsider() {
    if (state instanceof Connected now && is(Status.UNVERIFIED)) {
      now.nextCheckNanos = balancer.nanoTime();
      now.sendProbe();
    }
  }

  /** Whether the member is a voter, or may be about to say so. */
  boolean mayBeVoter() {
    return isVoter || (!isLearner && !hasFailed);
  }

  /** Whether the member is a read replica, and the client has no voter to turn to. Thread-safe. */
  boolean isLastResort() {
    return isLearner && balancer.hadOnlyReplicas();
  }

  boolean awaitsLogin() {
    return is(Status.AWAITING_LOGIN);
  }

  /** Whether the member is not ready, and not merely about to be. */
  boolean hasFailed() {
    return hasFailed || !isServing();
  }

  /** The member, if it belongs to another cluster. */
  Optional<ReplacementDetector.ForeignMember> foreignMember() {
    return state instanceof Connected now && now.eligibility instanceof OtherCluster other
        ? Optional.of(other.member())
        : Optional.empty();
  }

  /** Why the member is not ready. */
  String lastFailure() {
    return isServing() ? lastFailure : "its health service reports NOT_SERVING";
  }

  /** Starts to connect, and reconnects until the subchannel is closed. */
  void dial() {
    if (state != Unconnected.CLOSED) {
      connection = dialer.dial(endpoint, this);
      dialledNanos = balancer.nanoTime();
      long number = ++dials;
      balancer.schedule(
          Dialer.DIAL_MILLIS_MAX,
          () -> {
            Http2ClientConnection dialled = connection;
            if (dials == number && state == Unconnected.CONNECTING && dialled != null) {
              dialled.execute(dialled::closeAsTooSlow);
            }
          });
    }
  }

  /**
   * Checks regularly whether {@code watched} is silent, as long as it is the present connection.
   */
  private void scheduleKeepalive(Http2ClientConnection watched) {
    balancer.schedule(
        KEEPALIVE_CHECK_MILLIS,
        () -> {
          if (watched == connection) {
            watched.execute(
                () -> {
                  if (watched.pingIfSilent(KEEPALIVE_NANOS)) {
                    balancer.schedule(
                        PING_MILLIS_MAX, () -> watched.execute(() -> enforceTimeout(watched)));
                  }
                });
            scheduleKeepalive(watched);
          }
        });
  }

  private static void enforceTimeout(Http2ClientConnection watched) {
    if (watched.isPingUnanswered()) {
      watched.close("it does not respond to pings");
    }
  }

  /** Otherwise a client whose calls all succeed would not learn of new members. */
  private void scheduleMemberSync(Http2ClientConnection over) {
    if (balancer.syncsMembers() && !isOverflow) {
      balancer.schedule(
          MEMBER_SYNC_MILLIS,
          () -> {
            if (over == connection) {
              probe();
              scheduleMemberSync(over);
            }
          });
    }
  }

  private void redial() {
    // A stable connection is redialled at once; one that ended soon is redialled with back-off.
    boolean wasStable = balancer.nanoTime() - dialledNanos > STABLE_NANOS_MIN;
    redials = wasStable ? 0 : redials + 1;
    balancer.schedule(
        redials == 0 ? 0 : REDIAL_BACKOFF.delayMillis(redials, balancer.random()), this::dial);
  }

  @Override
  public void onReady(Http2ClientConnection from) {
    balancer.execute(
        () -> {
          if (from == connection && state == Unconnected.CONNECTING) {
            Connected now = new Connected(from);
            setState(now, "connected, but the member has not responded yet");
            now.sendProbe();
            scheduleKeepalive(from);
            scheduleMemberSync(from);
          }
        });
  }

  /**
   * Calls in flight may finish, and so may snapshots, which cannot resume. Other streams move to
   * another connection, so that this one can end.
   */
  @Override
  public void onDraining(Http2ClientConnection from) {
    String why = "the member is shutting down";
    onLost(from, why);
    balancer.execute(
        () -> {
          for (GrpcStream<?, ?> stream : List.copyOf(streams)) {
            if (!stream.isSnapshot()) {
              stream.cancel(why);
            }
          }
        });
  }

  @Override
  public void onClosed(Http2ClientConnection from, String why) {
    onLost(from, why);
  }

  /** The next call needs a new connection, even if exchanges are still in flight on this one. */
  private void onLost(Http2ClientConnection from, String why) {
    balancer.execute(
        () -> {
          if (from == connection) {
            connection = null;
            onDisconnected(why);
            redial();
          }
        });
  }

  private void onDisconnected(String why) {
    // A cold JVM may be too slow for its first dial, which says nothing about the member.
    boolean isColdStart =
        dials == 1
            && balancer.nanoTime() - dialledNanos
                >= TimeUnit.MILLISECONDS.toNanos(Dialer.DIAL_MILLIS_MAX);
    hasFailed |= !isMember() && !isColdStart;
    setState(Unconnected.CONNECTING, why);
  }

  /** Reports that a call got no good response. Thread-safe. */
  void suspect(String why) {
    balancer.execute(
        () -> {
          if (state instanceof Connected now && is(Status.READY)) {
            now.wasSuspected = true;
            now.setEligibility(Status.SUSPECTED, why);
            now.probeLater();
          }
        });
  }

  /**
   * Probes the member because a call waits for its response. Concurrent callers share one probe,
   * and none cuts short that of another. Thread-safe.
   */
  void probe() {
    balancer.execute(
        () -> {
          if (state instanceof Connected now
              && is(Status.READY)
              && !now.isProbing()
              && streams.size() < streamsMax()) {
            now.sendProbe();
          }
        });
  }

  /**
   * Checks the revision of the member again. Behind a proxy, the store can be replaced while the
   * connection stays. Thread-safe.
   */
  void verifyStore() {
    balancer.execute(
        () -> {
          if (state instanceof Connected now && is(Status.READY) && now.hasKnownRevision) {
            now.hasKnownRevision = false;
            now.sendProbe();
          }
        });
  }

  /** The client has a new auth token, so a probe may now identify the member. */
  void onLogin() {
    reconsider();
    if (state instanceof Connected now
        && is(Status.READY)
        && !(now.isIdentified && now.hasKnownRevision)) {
      now.sendProbe();
    }
  }

  private void setState(State next, String why) {
    if (state == Unconnected.CLOSED) {
      return;
    }
    state = next;
    lastFailure = why;
    balancer.onStateChanged();
  }

  private static List<String> clientUrls(MemberListResponse response) {
    List<String> urls = new ArrayList<>();
    for (Member member : response.getMembersList()) {
      if (!member.getIsLearner()) {
        urls.addAll(member.getClientURLsList());
      }
    }
    return urls;
  }

  Overflow overflow() {
    return overflow;
  }

  /** The server's limit of streams on the present connection; 0 without one. */
  int streamsMax() {
    return state instanceof Connected now ? now.http.streamsMax() : 0;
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

  boolean hasStreams() {
    return !streams.isEmpty();
  }

  void addStream(GrpcStream<?, ?> stream) {
    streams.add(stream);
    if (stream.isWatch() && !isGuardingWatches) {
      isGuardingWatches = true;
      balancer.schedule(balancer.watchSilenceMillis(), this::guardWatches);
    }
  }

  /** A paused member looks like one without events, so it is probed if its watches could move. */
  private void guardWatches() {
    isGuardingWatches = streams.stream().anyMatch(GrpcStream::isWatch);
    if (!isGuardingWatches) {
      return;
    }
    long millis = balancer.watchSilenceMillis();
    if (state instanceof Connected now && balancer.hasAlternativeTo(this)) {
      now.http.execute(
          () -> {
            if (now.http.isSilentFor(TimeUnit.MILLISECONDS.toNanos(millis))) {
              probe();
            }
          });
    }
    balancer.schedule(millis, this::guardWatches);
  }

  void removeStream(GrpcStream<?, ?> stream) {
    streams.remove(stream);
    balancer.onStreamEnded();
  }

  private void cancelStreams(String why) {
    List.copyOf(streams).forEach(stream -> stream.cancel(why));
  }

  void close() {
    setState(Unconnected.CLOSED, "it was removed from the endpoints");
    overflow.close();
    Http2ClientConnection last = connection;
    connection = null;
    if (last != null) {
      last.execute(() -> last.close("the client has closed the connection"));
    }
  }

  /** An established connection. It has no effect once it is no longer the {@link #state}. */
  private final class Connected implements State {
    private final Http2ClientConnection http;

    /**
     * Changed only by {@link #setEligibility}. The member gets calls if it is {@code READY} and
     * {@link #isServing} is true.
     */
    private Eligibility eligibility = Status.UNIDENTIFIED;

    /** False only while an open health stream last reported NOT_SERVING. */
    private boolean isServing = true;

    /**
     * Whether probes are linearizable, so that the member must show that it reaches a leader. Set
     * when the member is suspected, and cleared when it becomes ready.
     */
    private boolean wasSuspected;

    /**
     * Whether a probe has shown that the member belongs to the client's store, although it may lag.
     * Only while this is false does a failed probe wait for a login.
     */
    private boolean isIdentified;

    /**
     * Whether the member has shown that it has reached the highest revision that the client had
     * seen. If so, probes skip that check until {@link Subchannel#verifyStore} clears this field.
     */
    private boolean hasKnownRevision;

    /**
     * Whether a login that a probe started has succeeded, so that a further rejection is not
     * explained by an old token. Never cleared.
     */
    private boolean hasLoggedIn;

    /**
     * The receiver of the health stream; null if there is none, as always in an overflow
     * subchannel.
     */
    private @Nullable HealthListener health;

    /**
     * How this connection reaches its member; null until a probe returns the ID of the cluster.
     * Never null for a witness.
     */
    private @Nullable Route route;

    /** Shared by the connections that are known to lead to the same store. */
    private Object group = new Object();

    /** The group whose store this connection is known not to have. */
    private @Nullable Object foreignGroup;

    /** Whether a {@link StoreCheck} of this connection is running. At most one runs at a time. */
    private boolean isChecking;

    /** The number of inconclusive store checks, which determines their back-off. */
    private int failedChecks;

    /** The earliest time of the next store check, by the balancer's clock. */
    private long nextCheckNanos = balancer.nanoTime();

    /**
     * The number of the latest probe that was sent, is scheduled, or waits for a login.
     * Incrementing it invalidates all earlier probes.
     */
    private int lastProbe;

    /**
     * The number of the latest probe with a result. It is less than {@link #lastProbe} while a
     * probe is pending, and equal otherwise.
     */
    private int answeredProbe;

    Connected(Http2ClientConnection http) {
      this.http = http;
    }

    private boolean isProbing() {
      return lastProbe != answeredProbe;
    }

    private void setEligibility(Eligibility next, String why) {
      if (state == this) {
        eligibility = next;
        setState(this, why);
      }
    }

    private void probeLater() {
      int number = ++lastProbe;
      balancer.schedule(
          PROBE_BACKOFF.delayMillis(++failedProbes, balancer.random()),
          () -> {
            if (lastProbe == number) {
              sendProbe();
            }
          });
    }

    /** Probes the member for its identity. */
    private void sendProbe() {
      // Read first: a linearizable request reflects only what was committed before it was sent.
      long known = store.revision();
      boolean isLinearizable = wasSuspected;
      ask(
          RpcMethods.MEMBER_LIST,
          MemberListRequest.newBuilder().setLinearizable(isLinearizable).build(),
          response -> identify(response, known, isLinearizable));
    }

    /** Sends a probe, whose result counts only if no later one was sent or scheduled. */
    private <Q extends MessageLite, A extends MessageLite> void ask(
        RpcMethod<Q, A> method, Q request, Consumer<A> onResponse) {
      int number = ++lastProbe;
      if (state != this) {
        return;
      }
      String token = balancer.tokens().token();
      MemberProbe<Q, A> probe =
          new MemberProbe<>(
              method,
              request,
              (response, code, text) ->
                  balancer.execute(
                      () -> {
                        if (state == this && lastProbe == number) {
                          answeredProbe = number;
                          if (response != null) {
                            onResponse.accept(response);
                          } else {
                            onProbeFailed(code, text, token);
                          }
                        }
                      }));
      http.start(probe);
      balancer.schedule(PROBE_MILLIS_MAX, () -> enforceTimeout(probe));
    }

    /**
     * A member that is ready, or the only one, gets more time while it still sends other data: then
     * it is only busy.
     */
    private void enforceTimeout(MemberProbe<?, ?> probe) {
      boolean mayBeBusy =
          is(Status.READY) || (isMember() && !balancer.hasAlternativeTo(Subchannel.this));
      http.execute(
          () -> {
            if (probe.isOver()) {
              return;
            }
            if (mayBeBusy && !http.isSilentFor(PROBE_NANOS_MAX)) {
              balancer.schedule(PROBE_MILLIS_MAX, () -> enforceTimeout(probe));
            } else {
              http.cancel(probe, "it did not respond to a probe in time");
            }
          });
    }

    /** Ends the streams of a member that has failed a probe, so that they resume on another. */
    private void evictStreams(String why) {
      boolean canMove = balancer.hasAlternativeTo(Subchannel.this);
      if (canMove || failedProbes >= FAILED_PROBES_MAX) {
        List<GrpcStream<?, ?>> all = List.copyOf(streams);
        long since = balancer.nanoTime() - PROBE_NANOS_MAX;
        http.execute(
            () -> {
              if (canMove || http.isSilentFor(http.uploadNanos())) {
                all.forEach(stream -> stream.cancelUnlessTransferring(since, why));
              }
            });
      }
    }

    private void onProbeFailed(Code code, String text, @Nullable String token) {
      RetryDecision.Action action =
          RetryDecision.of(code, text, true, Idempotency.IDEMPOTENT).action();
      boolean isRefused = RetryDecision.isEtcdError(text) && action != RetryDecision.Action.RETRY;
      // etcd holds a request until it has applied the entry that issued the token. For a token of a
      // replaced store, that may be never.
      boolean mayBeHeld =
          code == Code.CANCELLED
              && token != null
              && !token.equals(AuthTokens.NONE)
              && !hasLoggedIn
              && !balancer.hasReadyMembers();
      boolean mayLogIn = !isIdentified && balancer.tokens().hasCredentials();
      boolean isTokenRejected = action == RetryDecision.Action.AUTHENTICATE;
      if (mayLogIn && isTokenRejected && hasLoggedIn && balancer.hasReadyMembers()) {
        // A member of another cluster would reject every token of this one.
        hasCoexisted = true;
        hasFailed = true;
        setEligibility(Status.AWAITING_LOGIN, text);
        probeLater();
      } else if (mayLogIn && (isTokenRejected || mayBeHeld)) {
        hasFailed |= hasLoggedIn || awaitsLogin();
        setEligibility(Status.AWAITING_LOGIN, text);
        AuthTokens tokens = balancer.tokens();
        probeAfter(isTokenRejected ? tokens.renew(token) : tokens.refresh(token));
      } else if (isRefused) {
        if (isTokenRejected && hasKnownRevision) {
          renewForMemberSync(token);
        }
        onRefused(text);
      } else {
        // A member that has not caught up says nothing of the cluster, but may be sending a
        // snapshot.
        if (!RetryDecision.isEtcdError(text) && !is(Status.UNIDENTIFIED) && !awaitsLogin()) {
          evictStreams(text);
        }
        hasFailed |= !is(Status.READY);
        wasSuspected = isMember();
        setEligibility(is(Status.READY) ? Status.SUSPECTED : eligibility, text);
        probeLater();
      }
    }

    /**
     * The member gets calls, so that they learn why they are refused, unless it may belong to
     * another store than the ready ones.
     */
    private void onRefused(String why) {
      List<Connected> witnesses = witnesses();
      if (witnesses.isEmpty() ? isPlausible() : witnesses.get(0).group == group) {
        markReady();
      } else {
        awaitVerification(why);
      }
    }

    /** An idle client has no call that would renew the token. A refused login leaves none. */
    private void renewForMemberSync(@Nullable String expired) {
      if (expired != null && balancer.syncsMembers() && balancer.tokens().hasCredentials()) {
        balancer.tokens().refresh(expired);
      }
    }

    private void probeAfter(CompletionStage<String> login) {
      int number = ++lastProbe;
      login.whenComplete(
          (token, failure) ->
              balancer.execute(
                  () -> {
                    if (state == this && lastProbe == number) {
                      answeredProbe = number;
                      onLoginEnded(failure);
                    }
                  }));
    }

    private void onLoginEnded(@Nullable Throwable failure) {
      if (failure instanceof ClientException.Refused) {
        onRefused(String.valueOf(failure.getMessage()));
      } else if (failure != null || hasLoggedIn) {
        probeLater();
      } else {
        hasLoggedIn = true;
        sendProbe();
      }
    }

    /**
     * Classifies the member.
     *
     * @param known the highest revision that the client had seen before it asked
     * @param isLinearizable whether the member must show that it reaches a leader
     */
    private void identify(MemberListResponse response, long known, boolean isLinearizable) {
      long cluster = response.getHeader().getClusterId();
      long self = response.getHeader().getMemberId();
      if (!store.accepts(cluster)) {
        exclude(
            new OtherCluster(new ReplacementDetector.ForeignMember(cluster, self, hasCoexisted)),
            "it belongs to cluster "
                + Long.toHexString(cluster)
                + ", not to "
                + Long.toHexString(store.clusterId()));
        return;
      }
      isLearner =
          response.getMembersList().stream()
              .anyMatch(member -> member.getID() == self && member.getIsLearner());
      isVoter = !isLearner;
      route = Route.of(Subchannel.this, http, response);
      if (isLearner && !balancer.hasOnlyReplicas()) {
        exclude(Status.LEARNER, "it is a learner");
      } else if (!joinsReadyMembers()) {
        isIdentified = false;
      } else if (hasKnownRevision || known == 0) {
        accept(response);
      } else {
        ask(
            RpcMethods.TXN,
            isLinearizable ? CLUSTER_REVISION : LOCAL_REVISION,
            txn -> onRevision(response, txn.getHeader().getRevision(), known, isLinearizable));
      }
    }

    private List<Connected> witnesses() {
      List<Connected> all = new ArrayList<>();
      for (Subchannel each : balancer.witnesses()) {
        if (each.state instanceof Connected other && other != this) {
          all.add(other);
        }
      }
      return all;
    }

    private Route route() {
      return Objects.requireNonNull(route);
    }

    /** Whether the member may get calls beside the ready ones. If not, it is probed again. */
    private boolean joinsReadyMembers() {
      List<Connected> witnesses = witnesses();
      if (witnesses.isEmpty()) {
        if (isPlausible()) {
          return true;
        }
      } else {
        Connected witness = witnesses.get(0);
        List<Route> ready = witnesses.stream().map(Connected::route).toList();
        if (witness.group == group
            || (lastVerdict != Verdict.OTHER && !StoreCheck.isNeeded(balancer, route(), ready))) {
          group = witness.group;
          return true;
        }
        if (witness.group != foreignGroup) {
          checkAgainst(witness);
        }
      }
      if (lastVerdict == Verdict.OTHER) {
        // Without a member ID, such a store never displaces one that is still ready.
        exclude(
            new OtherCluster(new ReplacementDetector.ForeignMember(store.clusterId(), 0, true)),
            "it belongs to another store with the same cluster ID");
      } else {
        awaitVerification("it is not known to have the store of the configured endpoints");
      }
      return false;
    }

    private void awaitVerification(String why) {
      hasFailed |= !isPlausible();
      setEligibility(Status.UNVERIFIED, why);
      probeLater();
    }

    private void checkAgainst(Connected witness) {
      if (!isChecking && balancer.nanoTime() - nextCheckNanos >= 0) {
        isChecking = true;
        Object compared = witness.group;
        new StoreCheck(balancer, witness.route(), route(), verdict -> onVerdict(verdict, compared))
            .start();
      }
    }

    private void onVerdict(Verdict verdict, Object compared) {
      isChecking = false;
      if (state != this) {
        return;
      }
      if (verdict == Verdict.UNKNOWN) {
        long millis = CHECK_BACKOFF.delayMillis(++failedChecks, balancer.random());
        nextCheckNanos = balancer.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        return;
      }
      if (verdict == Verdict.OTHER) {
        foreignGroup = compared;
        if (lastVerdict != Verdict.OTHER) {
          balancer.onOtherStore(endpoint);
        }
      } else if (!is(Status.READY)) {
        group = compared;
      }
      lastVerdict = verdict;
      sendProbe();
    }

    private void onRevision(
        MemberListResponse members, long revision, long known, boolean isLinearizable) {
      // Another member may have become ready meanwhile.
      if (!joinsReadyMembers()) {
        isIdentified = false;
      } else if (revision >= known) {
        accept(members);
      } else if (isLinearizable) {
        balancer.replaceStore(
            store.clusterId(), "the revision went back from " + known + " to " + revision);
      } else {
        isIdentified = true;
        wasSuspected = true;
        setEligibility(Status.SUSPECTED, "it is at revision " + revision + ", behind " + known);
        sendProbe();
      }
    }

    private void accept(MemberListResponse members) {
      isIdentified = true;
      hasCoexisted = false;
      hasKnownRevision = true;
      lastVerdict = Verdict.SAME;
      if (route().isDirect()) {
        store.onReachedDirectly();
      }
      if (isVoter) {
        long voters =
            members.getMembersList().stream().filter(each -> !each.getIsLearner()).count();
        balancer.updateMembers(clientUrls(members), voters);
      }
      markReady();
    }

    private void exclude(Eligibility next, String why) {
      isIdentified = false;
      hasFailed = true;
      cancelStreams(why);
      setEligibility(next, why);
      probeLater();
    }

    private void markReady() {
      failedProbes = 0;
      hasFailed = false;
      wasSuspected = false;
      setEligibility(Status.READY, "");
      boolean hasRoom = !isOverflow && streamsMax() - streams.size() >= FREE_STREAMS_MIN;
      if (health == null && state == this && hasRoom) {
        health = new HealthListener();
        new GrpcStream<>(health, RpcMethods.HEALTH, balancer).startOn(Subchannel.this, http);
      }
    }

    /**
     * Follows whether the member is serving; reopened after it has ended, once the member is ready.
     */
    private final class HealthListener
        extends GrpcStream.Receiver<HealthCheckRequest, HealthCheckResponse> {
      @Override
      public void onOpen(GrpcStream<HealthCheckRequest, HealthCheckResponse> stream) {
        stream.send(HealthCheckRequest.getDefaultInstance());
        stream.halfClose();
        stream.request(1);
      }

      @Override
      public void onMessage(
          GrpcStream<HealthCheckRequest, HealthCheckResponse> stream, HealthCheckResponse message) {
        update(message.getStatus() != ServingStatus.NOT_SERVING, false);
        stream.request(1);
      }

      /** A member without a health service counts as serving. */
      @Override
      public void onEnd(
          GrpcStream<HealthCheckRequest, HealthCheckResponse> stream, Code code, String text) {
        update(true, true);
      }

      private void update(boolean serving, boolean isLast) {
        if (state == Connected.this && health == this) {
          health = isLast ? null : this;
          isServing = serving;
          balancer.onStateChanged();
        }
      }
    }
  }
}
