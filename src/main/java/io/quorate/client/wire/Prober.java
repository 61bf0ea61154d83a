package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.StoreCheck.Route;
import io.quorate.client.wire.eligibility.Eligibility;
import io.quorate.client.wire.eligibility.Eligibility.Probe;
import io.quorate.client.wire.eligibility.Eligibility.Role;
import io.quorate.client.wire.eligibility.Eligibility.State;
import io.quorate.client.wire.eligibility.Eligibility.Verdict;
import io.quorate.client.wire.eligibility.Eligibility.View;
import io.quorate.client.wire.eligibility.KnownStore;
import io.quorate.client.wire.eligibility.Step;
import io.quorate.client.wire.eligibility.StoreIdentity;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Questions the member on one connection: carries out the steps of its {@link Eligibility}, and
 * reports their results to it. Only the result of the latest probe is reported, and none after the
 * connection is lost. Runs on the first I/O thread of the client.
 *
 * <p>The oldest probe that has timed out stays in flight. If its link is only slow, its response
 * shows how much time the later ones need.
 */
final class Prober {
  /** How long a probe may take on a fast link. */
  static final long PROBE_MILLIS_MAX = 1_000;

  static final long PROBE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(PROBE_MILLIS_MAX);

  static final String TOO_LATE = "it did not respond to a probe in time";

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

  private static final Backoff PROBE_BACKOFF = new Backoff(100, 2_000);

  private final Subchannel subchannel;
  private final Http2ClientConnection http;
  private final LoadBalancer balancer;
  private final Eligibility eligibility;
  private final KnownStore store;
  private final StoreCheck.Pacer checks;

  /** The latest member list with the ID of the cluster; never null for a witness. */
  private @Nullable Answer answer;

  /** The auth token of the latest probe. */
  private @Nullable String token;

  /** The receiver of the health stream; null if there is none. */
  private @Nullable HealthListener health;

  /**
   * The number of the latest probe that was sent, is scheduled, or waits for a login. Incrementing
   * it invalidates all earlier probes.
   */
  private int lastProbe;

  /**
   * The number of the latest probe with a result. It is less than {@link #lastProbe} while a probe
   * is pending, and equal otherwise.
   */
  private int answeredProbe;

  /** The probe that stays in flight after its timeout. Confined to the loop of the connection. */
  private @Nullable MemberProbe<?, ?> overdue;

  private record Answer(Probe probe, List<Member> members, Route route) {}

  Prober(Subchannel subchannel, Http2ClientConnection http, LoadBalancer balancer) {
    this.subchannel = subchannel;
    this.http = http;
    this.balancer = balancer;
    this.eligibility = subchannel.eligibility();
    this.store = subchannel.store();
    this.checks = new StoreCheck.Pacer(balancer);
  }

  Http2ClientConnection http() {
    return http;
  }

  boolean hasRoute() {
    return answer != null;
  }

  private Answer answer() {
    return Objects.requireNonNull(answer);
  }

  private boolean isCurrent() {
    return subchannel.prober() == this;
  }

  /** A step may cause further events before it returns, and may even close the subchannel. */
  void run(List<Step> steps) {
    for (Step step : steps) {
      // Not a switch, which would be linked at each start of ctl: the AOT cache holds none.
      if (step instanceof Step.Exclude exclude) {
        subchannel.cancelStreams(stream -> true, exclude.why());
        run(eligibility.onExcluded(exclude));
      } else if (step instanceof Step.ReplaceStore replace) {
        balancer.replaceStore(store.clusterId(), replace.why());
      } else {
        perform((Step.Action) step);
      }
    }
  }

  private void perform(Step.Action action) {
    switch (action) {
      case PUBLISH -> balancer.onStateChanged();
      case PROBE -> sendProbe();
      case PROBE_LATER -> probeLater();
      case READ_REVISION -> readRevision(answer().probe());
      case RENEW_TOKEN -> awaitLogin(balancer.tokens().renew(token));
      case REFRESH_TOKEN -> awaitLogin(balancer.tokens().refresh(token));
      case COMPARE_STORES -> compareWith(witnesses().get(0));
      case REPORT_OTHER_STORE -> balancer.onOtherStore(subchannel.endpoint());
      case ACCEPT -> accept();
      case WATCH_HEALTH -> watchHealth();
    }
  }

  private List<Prober> witnesses() {
    List<Prober> all = new ArrayList<>();
    for (Subchannel each : balancer.witnesses()) {
      Prober other = each.prober();
      if (other != null && other != this) {
        all.add(other);
      }
    }
    return all;
  }

  private View view() {
    List<Prober> witnesses = witnesses();
    List<Route> routes = witnesses.stream().map(each -> each.answer().route()).toList();
    return new View(
        store.clusterId(),
        witnesses.isEmpty() ? null : witnesses.get(0).eligibility.store(),
        answer == null || StoreCheck.isNeeded(balancer, answer.route(), routes),
        subchannel.isAddressTrusted(),
        balancer.mayHaveVoterBeside(subchannel));
  }

  void probeUnlessPending() {
    if (lastProbe == answeredProbe) {
      sendProbe();
    }
  }

  void probeWithoutBackoff() {
    checks.skipBackoff();
    sendProbe();
  }

  private void probeLater() {
    int number = ++lastProbe;
    balancer.schedule(
        PROBE_BACKOFF.delayMillis(eligibility.failedProbes(), balancer.random()),
        () -> {
          if (lastProbe == number) {
            sendProbe();
          }
        });
  }

  private void sendProbe() {
    // Read first: a linearizable request reflects only what was committed before it was sent.
    Probe probe = eligibility.nextProbe(store.revision());
    ask(
        RpcMethods.MEMBER_LIST,
        MemberListRequest.newBuilder().setLinearizable(probe.isLinearizable()).build(),
        response -> onMemberList(probe, response));
  }

  private void onMemberList(Probe probe, MemberListResponse response) {
    long cluster = response.getHeader().getClusterId();
    long self = response.getHeader().getMemberId();
    List<Member> members = response.getMembersList();
    if (store.accepts(cluster)) {
      answer = new Answer(probe, members, Route.of(subchannel, http, response));
    }
    boolean isLearner =
        members.stream().anyMatch(member -> member.getID() == self && member.getIsLearner());
    Role role = isLearner ? Role.LEARNER : Role.VOTER;
    run(eligibility.onMemberList(probe, cluster, self, role, view()));
  }

  private void readRevision(Probe probe) {
    ask(
        RpcMethods.TXN,
        probe.isLinearizable() ? CLUSTER_REVISION : LOCAL_REVISION,
        txn -> run(eligibility.onRevision(probe, txn.getHeader().getRevision(), view())));
  }

  private void compareWith(Prober witness) {
    StoreIdentity compared = witness.eligibility.store();
    checks.startIfDue(
        witness.answer().route(),
        answer().route(),
        verdict -> {
          if (isCurrent()) {
            run(
                verdict == Verdict.SAME
                    ? eligibility.onSameStore(compared)
                    : eligibility.onOtherStore(compared));
          }
        });
  }

  private void accept() {
    if (answer().route().isDirect()) {
      store.onReachedDirectly();
    }
    if (eligibility.role() == Role.VOTER) {
      List<Member> voters =
          answer().members().stream().filter(each -> !each.getIsLearner()).toList();
      List<String> urls =
          voters.stream().flatMap(each -> each.getClientURLsList().stream()).toList();
      balancer.updateMembers(urls, voters.size());
    }
    run(eligibility.onAccepted());
  }

  private <Q extends MessageLite, A extends MessageLite> void ask(
      RpcMethod<Q, A> method, Q request, Consumer<A> onResponse) {
    int number = ++lastProbe;
    if (!isCurrent()) {
      return;
    }
    token = balancer.tokens().token();
    long sentNanos = balancer.nanoTime();
    MemberProbe<Q, A> probe =
        new MemberProbe<>(
            method,
            request,
            (response, code, text) -> {
              if (response != null || isRefusal(code, text)) {
                subchannel.onRoundTrip(balancer.nanoTime() - sentNanos);
              }
              if (response != null) {
                ifLatest(number, () -> onResponse.accept(response));
              } else {
                ifLatest(number, () -> onProbeFailed(code, text));
              }
            });
    http.start(probe);
    balancer.schedule(PROBE_MILLIS_MAX, () -> enforceTimeout(probe, number, sentNanos));
  }

  /** Reports the result of a probe unless a later one was sent or scheduled. Thread-safe. */
  private void ifLatest(int number, Runnable report) {
    balancer.execute(() -> {
      if (isCurrent() && lastProbe == number && answeredProbe != number) {
        answeredProbe = number;
        report.run();
      }
    });
  }

  /**
   * A member gets more time on a slow link. One that is ready, or the only one, also gets more
   * while it still sends other data: then it is only busy.
   */
  private void enforceTimeout(MemberProbe<?, ?> probe, int number, long sentNanos) {
    boolean mayBeBusy =
        subchannel.is(State.READY)
            || (eligibility.isMember() && !balancer.hasAlternativeTo(subchannel));
    boolean mayStay = subchannel.hasSpareStream();
    http.execute(() -> {
      if (probe.isOver()) {
        return;
      }
      long millis = TimeUnit.NANOSECONDS.toMillis(balancer.nanoTime() - sentNanos);
      if (millis < balancer.patienceMillisFor(subchannel)
          || (mayBeBusy && !http.isSilentFor(PROBE_NANOS_MAX))) {
        balancer.schedule(PROBE_MILLIS_MAX, () -> enforceTimeout(probe, number, sentNanos));
      } else if (mayStay && (overdue == null || overdue.isOver())) {
        overdue = probe;
        balancer.schedule(
            balancer.overdueMillisMax(), () -> http.execute(() -> http.cancel(probe, TOO_LATE)));
        ifLatest(number, () -> onProbeFailed(Code.CANCELLED, TOO_LATE));
      } else {
        http.cancel(probe, TOO_LATE);
      }
    });
  }

  private static RetryDecision.Action actionAfter(Code code, String text) {
    return RetryDecision.of(code, text, true, Idempotency.IDEMPOTENT).action();
  }

  private static boolean isRefusal(Code code, String text) {
    return RetryDecision.isEtcdError(text) && actionAfter(code, text) != RetryDecision.Action.RETRY;
  }

  private void onProbeFailed(Code code, String text) {
    // etcd holds a request until it has applied the entry that issued the token. For a token of a
    // replaced store, that may be never.
    boolean mayBeHeld =
        code == Code.CANCELLED
            && token != null
            && !token.equals(AuthTokens.NONE)
            && !eligibility.hasLoggedIn()
            && !balancer.hasReadyMembers();
    boolean mayLogIn = !eligibility.isIdentified() && balancer.tokens().hasCredentials();
    boolean isTokenRejected = actionAfter(code, text) == RetryDecision.Action.AUTHENTICATE;
    if (mayLogIn && isTokenRejected) {
      run(eligibility.onTokenRejected(balancer.tokens().explain(text), balancer.hasReadyMembers()));
    } else if (mayLogIn && mayBeHeld) {
      run(eligibility.onProbeHeld(text));
    } else if (isRefusal(code, text)) {
      if (isTokenRejected && eligibility.hasKnownRevision()) {
        renewForMemberSync(token);
      }
      run(eligibility.onRefused(text, view()));
    } else {
      // A member that has not caught up says nothing of the cluster, but may be sending a snapshot.
      if (!RetryDecision.isEtcdError(text)
          && !subchannel.is(State.UNIDENTIFIED)
          && !subchannel.is(State.AWAITING_LOGIN)) {
        subchannel.evictStreams(http, text);
      }
      run(eligibility.onProbeFailed(text));
    }
  }

  /** An idle client has no call that would renew the token. A refused login leaves none. */
  private void renewForMemberSync(@Nullable String expired) {
    if (expired != null && balancer.syncsMembers() && balancer.tokens().hasCredentials()) {
      balancer.tokens().refresh(expired);
    }
  }

  private void awaitLogin(CompletionStage<String> login) {
    int number = ++lastProbe;
    login.whenComplete((issued, failure) -> ifLatest(number, () -> onLoginEnded(failure)));
  }

  private void onLoginEnded(@Nullable Throwable failure) {
    if (failure instanceof ClientException.Refused) {
      run(eligibility.onRefused(String.valueOf(failure.getMessage()), view()));
    } else {
      run(eligibility.onLoginEnded(failure == null));
    }
  }

  private void watchHealth() {
    if (health == null && isCurrent() && subchannel.hasRoomForHealth()) {
      health = new HealthListener();
      new MemberStream<>(health, RpcMethods.HEALTH, balancer).startOn(subchannel, http);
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
      if (isCurrent() && health == this) {
        health = isLast ? null : this;
        run(eligibility.onHealth(serving));
      }
    }
  }
}
