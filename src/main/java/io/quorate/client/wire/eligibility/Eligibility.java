package io.quorate.client.wire.eligibility;

import io.quorate.client.wire.eligibility.ReplacementDetector.ForeignMember;
import io.quorate.client.wire.eligibility.Step.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the member at one endpoint may get calls. It is a pure state machine: each event
 * changes the {@link State} and returns the {@link Step}s that follow. The caller reports only the
 * result of the latest probe on the present connection.
 *
 * <p>Calls must not be spread over two stores, or move to another one unnoticed. Another process
 * may answer at the same address, so on each connection a member is accepted only after it has
 * shown:
 *
 * <ol>
 *   <li>The ID of the cluster, and that it is a voter, unless the client has only read replicas.
 *   <li>The store of the <em>witnesses</em>, which are the ready voters that have identified
 *       themselves. Where the addresses leave a doubt, that takes a comparison. Each witness has
 *       joined the earlier ones in this way, so all have one store. Without a witness, the endpoint
 *       must be {@linkplain #isPlausible plausible}.
 *   <li>The highest revision that the client had seen before it asked. A member that is behind may
 *       only lag. If a linearizable request is also behind, the store was replaced.
 * </ol>
 *
 * <p>The only other way to {@code READY} is {@link #onRefused}: a member that refuses the probe or
 * the login gets calls, so that they learn why. It must still meet the second condition.
 */
public final class Eligibility {
  /** Whether the member gets calls, and if not, why. */
  public enum State {
    /** There is no connection. */
    CONNECTING,
    /** The member has not identified itself. */
    UNIDENTIFIED,
    /** The member identifies itself only after a login. */
    AWAITING_LOGIN,
    /** The member has not shown that it has the client's store. */
    UNVERIFIED,
    /** The member gets calls, unless its health service reports NOT_SERVING. */
    READY,
    /** The member lags or gave no good response, and must show that it reaches a leader. */
    SUSPECTED,
    /** The member is a learner: it only gets requests about itself. */
    LEARNER,
    /** The member belongs to another cluster, or to another store with the same cluster ID. */
    FOREIGN,
    /** The endpoint is no longer used. This state is final. */
    CLOSED
  }

  /** What a member says that it is. Read replicas are the only learners that answer a probe. */
  public enum Role {
    UNKNOWN,
    VOTER,
    LEARNER
  }

  /** Whether an endpoint has the client's store. */
  public enum Verdict {
    SAME,
    OTHER,
    UNKNOWN
  }

  /**
   * The rest of the client at the time of an event.
   *
   * @param witnessed the store of the other witnesses; null if there are none
   * @param isInDoubt whether the addresses leave a doubt that the member has that store
   * @param isAddressTrusted see {@link Eligibility#isPlausible}
   * @param mayHaveVoter whether another endpoint leads to a voter, or may be about to
   */
  public record View(
      long clusterId,
      @Nullable StoreIdentity witnessed,
      boolean isInDoubt,
      boolean isAddressTrusted,
      boolean mayHaveVoter) {}

  /**
   * A probe, which asks for the member list and then perhaps for the revision.
   *
   * @param knownRevision the highest revision that the client had seen before it asked
   */
  public record Probe(long knownRevision, boolean isLinearizable) {}

  /** What counts only for one connection. */
  private static final class Evidence {
    StoreIdentity store = new StoreIdentity();

    /** A store that the member is known not to have. */
    @Nullable StoreIdentity otherStore;

    /** Whether the member has met the first two conditions. */
    boolean isIdentified;

    /** Whether it has met the third, which later probes then skip. */
    boolean hasKnownRevision;

    /** Whether a probe's login has succeeded, so that an old token explains no rejection. */
    boolean hasLoggedIn;

    /** Whether the next probe is linearizable. */
    boolean mustReachLeader;

    boolean isServing = true;
  }

  private State state = State.CONNECTING;
  private String reason = "not connected yet";
  private Optional<ForeignMember> foreign = Optional.empty();
  private Evidence shown = new Evidence();
  private Verdict lastVerdict = Verdict.UNKNOWN;
  private volatile Role lastRole = Role.UNKNOWN;

  /** Whether an attempt to reach the member has failed since it was last ready. */
  private boolean hasFailed;

  /** The probes that were put off since the member was last ready. */
  private int failedProbes;

  /** Whether it has rejected a new token that a ready member takes, since it was last accepted. */
  private boolean hasCoexisted;

  public State state() {
    return state;
  }

  /** Whether the member gets calls. */
  public boolean isReady() {
    return state == State.READY && isServing();
  }

  /** Whether it is connected to a member of the cluster, ready or not. */
  public boolean isMember() {
    return state == State.READY || state == State.SUSPECTED;
  }

  public boolean hasConnection() {
    return state != State.CONNECTING && state != State.CLOSED;
  }

  private boolean isServing() {
    return !hasConnection() || shown.isServing;
  }

  /**
   * Whether the endpoint may be used while there is no witness to compare it with.
   *
   * @param isAddressTrusted whether it is configured, or advertised URLs have proved to be valid
   */
  public boolean isPlausible(boolean isAddressTrusted) {
    return lastVerdict == Verdict.UNKNOWN ? isAddressTrusted : lastVerdict == Verdict.SAME;
  }

  /** What the member last said, on any connection. Only this method is thread-safe. */
  public Role role() {
    return lastRole;
  }

  /** Whether the member is a voter, or may be about to say so. */
  public boolean mayBeVoter() {
    return lastRole == Role.VOTER || (lastRole == Role.UNKNOWN && !hasFailed);
  }

  /** Whether the member is not ready, and not merely about to be. */
  public boolean hasFailed() {
    return hasFailed || !isServing();
  }

  public int failedProbes() {
    return failedProbes;
  }

  /** Why the member is not ready. */
  public String lastFailure() {
    return isServing() ? reason : "its health service reports NOT_SERVING";
  }

  /** The member, if it is {@code FOREIGN}. */
  public Optional<ForeignMember> foreignMember() {
    return state == State.FOREIGN ? foreign : Optional.empty();
  }

  public StoreIdentity store() {
    return shown.store;
  }

  public boolean isIdentified() {
    return shown.isIdentified;
  }

  public boolean hasKnownRevision() {
    return shown.hasKnownRevision;
  }

  public boolean hasLoggedIn() {
    return shown.hasLoggedIn;
  }

  public Probe nextProbe(long knownRevision) {
    return new Probe(knownRevision, shown.mustReachLeader);
  }

  // Events of the connection and of calls.

  public List<Step> onConnected() {
    if (state != State.CONNECTING) {
      return List.of();
    }
    shown = new Evidence();
    state = State.UNIDENTIFIED;
    reason = "connected, but the member has not responded yet";
    return List.of(Action.PUBLISH, Action.PROBE);
  }

  /** A dial has failed or the connection is lost. A cold start says nothing about the member. */
  public void onDisconnected(String why, boolean isColdStart) {
    if (state != State.CLOSED) {
      hasFailed |= !isMember() && !isColdStart;
      state = State.CONNECTING;
      reason = why;
    }
  }

  public void onClosed() {
    state = State.CLOSED;
    reason = "it was removed from the endpoints";
  }

  public List<Step> onHealth(boolean isServing) {
    shown.isServing = isServing;
    return List.of(Action.PUBLISH);
  }

  /** A call got no good response. */
  public List<Step> onSuspected(String why) {
    return state == State.READY ? onProbeFailed(why) : List.of();
  }

  /** A response was behind. Behind a proxy, the store can change while the connection stays. */
  public List<Step> onRevisionDoubted() {
    if (state != State.READY || !shown.hasKnownRevision) {
      return List.of();
    }
    shown.hasKnownRevision = false;
    return List.of(Action.PROBE);
  }

  // Responses to probes, in the order of the three conditions.

  public List<Step> onMemberList(Probe probe, long clusterId, long memberId, Role role, View view) {
    if (clusterId != view.clusterId()) {
      String why =
          "it belongs to cluster "
              + Long.toHexString(clusterId)
              + ", not to "
              + Long.toHexString(view.clusterId());
      return List.of(exclude(new ForeignMember(clusterId, memberId, hasCoexisted), why));
    }
    lastRole = role;
    if (role == Role.LEARNER && view.mayHaveVoter()) {
      return List.of(exclude(null, "it is a learner"));
    }
    if (!tryJoin(view)) {
      return keepOut(view);
    }
    return shown.hasKnownRevision || probe.knownRevision() == 0
        ? accept()
        : List.of(Action.READ_REVISION);
  }

  /** Takes the identity of the witnesses' store if the member evidently has it. */
  private boolean tryJoin(View view) {
    StoreIdentity witnessed = view.witnessed();
    if (witnessed != null && lastVerdict != Verdict.OTHER && !view.isInDoubt()) {
      shown.store = witnessed;
    }
    return hasJoined(view);
  }

  private boolean hasJoined(View view) {
    return view.witnessed() == null
        ? isPlausible(view.isAddressTrusted())
        : view.witnessed() == shown.store;
  }

  private List<Step> keepOut(View view) {
    shown.isIdentified = false;
    List<Step> steps = new ArrayList<>();
    if (view.witnessed() != null && view.witnessed() != shown.otherStore) {
      steps.add(Action.COMPARE_STORES);
    }
    if (lastVerdict == Verdict.OTHER) {
      // Without a member ID, such a store never displaces one that is still ready.
      ForeignMember twin = new ForeignMember(view.clusterId(), 0, true);
      steps.add(exclude(twin, "it belongs to another store with the same cluster ID"));
    } else {
      steps.addAll(
          awaitVerification("it is not known to have the store of the configured endpoints", view));
    }
    return steps;
  }

  /** A comparison has shown that the member has the store {@code compared}. */
  public List<Step> onSameStore(StoreIdentity compared) {
    // A ready member may be a witness by now, whose identity others have taken.
    if (state != State.READY) {
      shown.store = compared;
    }
    lastVerdict = Verdict.SAME;
    return List.of(Action.PROBE);
  }

  /** A comparison has shown that the member does not have the store {@code compared}. */
  public List<Step> onOtherStore(StoreIdentity compared) {
    boolean isNew = lastVerdict != Verdict.OTHER;
    shown.otherStore = compared;
    lastVerdict = Verdict.OTHER;
    return isNew ? List.of(Action.REPORT_OTHER_STORE, Action.PROBE) : List.of(Action.PROBE);
  }

  public List<Step> onRevision(Probe probe, long revision, View view) {
    long known = probe.knownRevision();
    // Another member may have become ready meanwhile.
    if (!tryJoin(view)) {
      return keepOut(view);
    } else if (revision >= known) {
      return accept();
    } else if (probe.isLinearizable()) {
      return List.of(
          new Step.ReplaceStore("the revision went back from " + known + " to " + revision));
    }
    shown.isIdentified = true;
    shown.mustReachLeader = true;
    return enter(
        State.SUSPECTED, "it is at revision " + revision + ", behind " + known, Action.PROBE);
  }

  private List<Step> accept() {
    shown.isIdentified = true;
    shown.hasKnownRevision = true;
    hasCoexisted = false;
    lastVerdict = Verdict.SAME;
    return List.of(Action.ACCEPT);
  }

  /** Completes {@link Action#ACCEPT}. */
  public List<Step> onAccepted() {
    return becomeReady();
  }

  private Step exclude(@Nullable ForeignMember member, String why) {
    shown.isIdentified = false;
    hasFailed = true;
    return new Step.Exclude(Optional.ofNullable(member), why);
  }

  /** Completes {@code step}. */
  public List<Step> onExcluded(Step.Exclude step) {
    foreign = step.foreign();
    return backOff(foreign.isPresent() ? State.FOREIGN : State.LEARNER, step.why());
  }

  // Failed probes, and logins.

  /** A probe has failed in a way that may pass. */
  public List<Step> onProbeFailed(String why) {
    hasFailed |= state != State.READY;
    shown.mustReachLeader = isMember();
    return backOff(state == State.READY ? State.SUSPECTED : state, why);
  }

  /** The probe or its login was refused for good. */
  public List<Step> onRefused(String why, View view) {
    return hasJoined(view) ? becomeReady() : awaitVerification(why, view);
  }

  /** A member that is not identified has rejected the token of a client that can log in. */
  public List<Step> onTokenRejected(String why, boolean hasReadyMembers) {
    if (shown.hasLoggedIn && hasReadyMembers) {
      // A member of another cluster would reject every token of this one.
      hasCoexisted = true;
      hasFailed = true;
      return backOff(State.AWAITING_LOGIN, why);
    }
    return awaitLogin(why, Action.RENEW_TOKEN);
  }

  /** A member that is not identified may be holding the probe because of its token. */
  public List<Step> onProbeHeld(String why) {
    return awaitLogin(why, Action.REFRESH_TOKEN);
  }

  /** The login of a probe has ended, and was not refused. */
  public List<Step> onLoginEnded(boolean hasSucceeded) {
    if (!hasSucceeded || shown.hasLoggedIn) {
      failedProbes++;
      return List.of(Action.PROBE_LATER);
    }
    shown.hasLoggedIn = true;
    return List.of(Action.PROBE);
  }

  /** The client has a new token, so a member that has refused a probe may now answer it. */
  public List<Step> onNewToken() {
    boolean isAccepted = shown.isIdentified && shown.hasKnownRevision;
    return state == State.READY && !isAccepted ? List.of(Action.PROBE) : List.of();
  }

  // Changes of state.

  private List<Step> awaitLogin(String why, Action login) {
    hasFailed |= shown.hasLoggedIn || state == State.AWAITING_LOGIN;
    return enter(State.AWAITING_LOGIN, why, login);
  }

  private List<Step> awaitVerification(String why, View view) {
    hasFailed |= !isPlausible(view.isAddressTrusted());
    return backOff(State.UNVERIFIED, why);
  }

  private List<Step> becomeReady() {
    failedProbes = 0;
    hasFailed = false;
    shown.mustReachLeader = false;
    return enter(State.READY, "", Action.WATCH_HEALTH);
  }

  private List<Step> backOff(State next, String why) {
    failedProbes++;
    return enter(next, why, Action.PROBE_LATER);
  }

  private List<Step> enter(State next, String why, Action then) {
    // An earlier step of the same event may have ended the connection.
    if (!hasConnection()) {
      return List.of();
    }
    state = next;
    reason = why;
    return List.of(Action.PUBLISH, then);
  }
}
