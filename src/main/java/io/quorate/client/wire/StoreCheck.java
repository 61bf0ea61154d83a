package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.client.wire.eligibility.Eligibility.Verdict;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds out whether two connections lead to the same store. Equal flags give equal cluster and
 * member IDs, and two young stores also agree in their terms, indexes and revisions, so no read can
 * tell them apart. The check therefore grants an empty lease through a ready member, the witness,
 * and looks it up at the candidate. It creates no revision, and only reads from the candidate.
 *
 * <p>Runs on the first I/O thread of the client.
 */
final class StoreCheck {
  /** How long a step may take on a fast link. */
  private static final long STEP_MILLIS_MAX = 5_000;

  /** The lease remains for the time of this many steps if the client cannot revoke it. */
  private static final int TTL_STEPS = 2;

  private static final MemberListRequest LINEARIZABLE =
      MemberListRequest.newBuilder().setLinearizable(true).build();

  private final LoadBalancer balancer;
  private final Route witness;
  private final Route candidate;
  private final Consumer<Verdict> onVerdict;
  private final long lease;
  private final long stepMillis;

  /** Runs the checks of one candidate: one at a time, with back-off after an inconclusive one. */
  static final class Pacer {
    private static final Backoff BACKOFF = new Backoff(500, 30_000);

    private final LoadBalancer balancer;
    private boolean isChecking;
    private int failedChecks;
    private long nextCheckNanos;

    Pacer(LoadBalancer balancer) {
      this.balancer = balancer;
      this.nextCheckNanos = balancer.nanoTime();
    }

    void skipBackoff() {
      nextCheckNanos = balancer.nanoTime();
    }

    /** {@code onConclusion} never gets {@code UNKNOWN}. */
    void startIfDue(Route witness, Route candidate, Consumer<Verdict> onConclusion) {
      if (!isChecking && balancer.nanoTime() - nextCheckNanos >= 0) {
        isChecking = true;
        new StoreCheck(balancer, witness, candidate, verdict -> end(verdict, onConclusion)).start();
      }
    }

    private void end(Verdict verdict, Consumer<Verdict> onConclusion) {
      isChecking = false;
      if (verdict == Verdict.UNKNOWN) {
        long millis = BACKOFF.delayMillis(++failedChecks, balancer.random());
        nextCheckNanos = balancer.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      } else {
        onConclusion.accept(verdict);
      }
    }
  }

  /**
   * A connection whose member has identified itself.
   *
   * @param memberId 0 behind etcd's gRPC proxy
   * @param isDirect whether the member was reached at a URL that it advertises, which suggests that
   *     the cluster's URLs are valid in the client's network
   */
  record Route(Subchannel subchannel, Http2ClientConnection http, long memberId, boolean isDirect) {
    static Route of(Subchannel subchannel, Http2ClientConnection http, MemberListResponse list) {
      long self = list.getHeader().getMemberId();
      boolean isDirect =
          list.getMembersList().stream()
              .filter(member -> member.getID() == self)
              .flatMap(member -> member.getClientURLsList().stream())
              .anyMatch(url -> leadsTo(url, subchannel.endpoint(), http));
      return new Route(subchannel, http, self, isDirect);
    }

    private static boolean leadsTo(String url, Endpoint dialled, Http2ClientConnection http) {
      Endpoint advertised;
      try {
        advertised = Endpoint.parse(url);
      } catch (IllegalArgumentException e) {
        return false;
      }
      String host = advertised.host();
      InetAddress address = http.remoteAddress();
      return advertised.port() == dialled.port()
          && (host.equalsIgnoreCase(dialled.host())
              || (address != null && host.equals(address.getHostAddress()))
              || (host.equals("localhost") && InetAddress.getLoopbackAddress().equals(address)));
    }

    /** Such an address means another machine to each client, and may be a forwarded port. */
    private boolean isLocal() {
      InetAddress address = http.remoteAddress();
      return address == null || address.isLoopbackAddress() || address.isAnyLocalAddress();
    }
  }

  private StoreCheck(
      LoadBalancer balancer, Route witness, Route candidate, Consumer<Verdict> onVerdict) {
    this.balancer = balancer;
    this.witness = witness;
    this.candidate = candidate;
    this.onVerdict = onVerdict;
    this.lease = balancer.random().nextLong(1, Long.MAX_VALUE);
    this.stepMillis = Math.max(STEP_MILLIS_MAX, balancer.patienceMillisFor(candidate.subchannel()));
  }

  /** Whether the addresses leave a doubt that {@code candidate} has the store of {@code ready}. */
  static boolean isNeeded(LoadBalancer balancer, Route candidate, List<Route> ready) {
    Endpoint endpoint = candidate.subchannel().endpoint();
    if (ready.stream().anyMatch(each -> each.subchannel().endpoint().equals(endpoint))) {
      return false;
    }
    long id = candidate.memberId();
    if (id != 0 && ready.stream().anyMatch(each -> each.memberId() == id)) {
      return true;
    }
    boolean isEvident =
        candidate.isDirect()
            && ready.stream().anyMatch(Route::isDirect)
            && (balancer.isConfigured(endpoint) || !candidate.isLocal());
    return balancer.syncsMembers() && !isEvident;
  }

  private void start() {
    long ttlSeconds = TimeUnit.MILLISECONDS.toSeconds(TTL_STEPS * stepMillis);
    ask(
        witness,
        RpcMethods.LEASE_GRANT,
        LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds).build(),
        granted -> awaitGrant(),
        this::onNotGranted);
  }

  /** A witness that is cut off from its cluster must not keep the other members out. */
  private void onNotGranted() {
    ask(
        witness,
        RpcMethods.MEMBER_LIST,
        LINEARIZABLE,
        members -> {},
        () -> witness.subchannel().suspect("it does not reach a leader"));
    onVerdict.accept(Verdict.UNKNOWN);
  }

  /** Without a linearizable request, a deposed leader of the same store would deny the lease. */
  private void awaitGrant() {
    ask(
        candidate,
        RpcMethods.MEMBER_LIST,
        LINEARIZABLE,
        members -> lookUp(),
        () -> conclude(Verdict.UNKNOWN));
  }

  private void lookUp() {
    ask(
        candidate,
        RpcMethods.LEASE_TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(lease).build(),
        found -> conclude(found.getTTL() >= 0 ? Verdict.SAME : Verdict.OTHER),
        () -> conclude(Verdict.UNKNOWN));
  }

  /** A missing lease counts only if its revocation shows that it had not expired. */
  private void conclude(Verdict verdict) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    if (verdict == Verdict.OTHER) {
      ask(
          witness,
          RpcMethods.LEASE_REVOKE,
          request,
          revoked -> onVerdict.accept(verdict),
          () -> onVerdict.accept(Verdict.UNKNOWN));
    } else {
      ask(witness, RpcMethods.LEASE_REVOKE, request, revoked -> {}, () -> {});
      onVerdict.accept(verdict);
    }
  }

  private <Q extends MessageLite, A extends MessageLite> void ask(
      Route route, RpcMethod<Q, A> method, Q request, Consumer<A> onResponse, Runnable onFailure) {
    MemberProbe<Q, A> probe =
        new MemberProbe<>(
            method,
            request,
            (response, code, text) ->
                balancer.execute(response == null ? onFailure : () -> onResponse.accept(response)));
    Http2ClientConnection http = route.http();
    http.start(probe);
    balancer.schedule(stepMillis, () -> http.execute(() -> http.cancel(probe, Prober.TOO_LATE)));
  }
}
