package io.quorate.client.wire.eligibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.wire.eligibility.Eligibility.Probe;
import io.quorate.client.wire.eligibility.Eligibility.Role;
import io.quorate.client.wire.eligibility.Eligibility.State;
import io.quorate.client.wire.eligibility.Eligibility.Verdict;
import io.quorate.client.wire.eligibility.Eligibility.View;
import io.quorate.client.wire.eligibility.Step.Action;
import io.quorate.testkit.Scale;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Random events for one endpoint, checked against a separate record of what it has shown. */
class EligibilityTest {
  private static final int EVENTS = 200;
  private static final long CLUSTER = 7;

  @Test
  void onlyMembersThatHaveShownTheStoreGetCalls() {
    Set<State> reached = EnumSet.noneOf(State.class);
    for (int seed = 0; seed < Scale.of(1_000, 50_000); seed++) {
      History history = new History(seed);
      for (int i = 0; i < EVENTS; i++) {
        history.next();
        reached.add(history.machine.state());
      }
    }
    assertThat(reached).containsExactly(State.values());
  }

  private enum Awaited {
    NOTHING,
    TIMER,
    MEMBER_LIST,
    REVISION,
    LOGIN
  }

  private static final class History {
    private final int seed;
    private final SplittableRandom random;
    private final Eligibility machine = new Eligibility();
    private final List<StoreIdentity> stores = List.of(new StoreIdentity(), new StoreIdentity());
    private View view = new View(CLUSTER, null, true, true, true);
    private Probe probe = new Probe(0, false);
    private Awaited awaited = Awaited.NOTHING;
    private Verdict verdict = Verdict.UNKNOWN;
    private State published = State.CONNECTING;
    private long known;
    private boolean isConnected;
    private boolean isClosed;

    // What has happened on the present connection.
    private final Set<StoreIdentity> shownStores = new HashSet<>();
    private boolean isOfCluster;
    private boolean hasShownRevision;
    private boolean isServing;

    /** Whether the present event is a refusal, or has led to an acceptance. */
    private boolean mayBecomeReady;

    History(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
    }

    private boolean oneIn(int count) {
      return random.nextInt(count) == 0;
    }

    private StoreIdentity anyStore() {
      return stores.get(random.nextInt(stores.size()));
    }

    private void check(boolean holds, String invariant) {
      if (!holds) {
        throw new AssertionError("seed " + seed + ", " + machine.state() + ": " + invariant);
      }
    }

    void next() {
      if (oneIn(4)) {
        view = new View(CLUSTER, oneIn(3) ? null : anyStore(), oneIn(2), oneIn(2), oneIn(2));
      }
      known += oneIn(10) ? 1 : 0;
      mayBecomeReady = false;
      if (!isConnected) {
        connect();
      } else if (oneIn(3)) {
        interrupt();
      } else {
        respond();
      }
      State state = machine.state();
      check(!isConnected || state == published, "the load balancer knows the state");
      check(isClosed == (state == State.CLOSED), "closing is final");
      check(isConnected == machine.hasConnection(), "the state follows the connection");
      check(
          machine.isReady() == (state == State.READY && isServing), "calls need a serving member");
      check(machine.isReady() == machine.lastFailure().isEmpty(), "a failure has a reason");
      check(
          !isConnected || state == State.READY || awaited != Awaited.NOTHING,
          "a member without calls gets another chance");
    }

    private void connect() {
      shownStores.clear();
      isOfCluster = false;
      hasShownRevision = false;
      isServing = true;
      isConnected = !isClosed;
      awaited = Awaited.NOTHING;
      run(machine.onConnected());
    }

    private void disconnect() {
      if (oneIn(20)) {
        isClosed = true;
        machine.onClosed();
      }
      isConnected = false;
      machine.onDisconnected("lost", oneIn(2));
    }

    private void interrupt() {
      switch (random.nextInt(7)) {
        case 0 -> disconnect();
        case 1 -> {
          run(machine.onSuspected("late"));
          check(!machine.isReady(), "a suspected member gets no calls");
        }
        case 2 -> run(machine.onNewToken());
        case 3 -> {
          isServing = !oneIn(3);
          run(machine.onHealth(isServing));
        }
        case 4 -> {
          hasShownRevision &= machine.state() != State.READY;
          run(machine.onRevisionDoubted());
        }
        case 5 -> {
          StoreIdentity compared = anyStore();
          verdict = Verdict.SAME;
          shownStores.add(compared);
          StoreIdentity before = machine.store();
          run(machine.onSameStore(compared));
          check(!machine.isReady() || machine.store() == before, "a witness keeps its identity");
        }
        default -> {
          verdict = Verdict.OTHER;
          run(machine.onOtherStore(anyStore()));
        }
      }
    }

    private void respond() {
      Awaited request = awaited;
      awaited = Awaited.NOTHING;
      if (request == Awaited.NOTHING || request == Awaited.TIMER) {
        perform(Action.PROBE);
      } else if (oneIn(10)) {
        mayBecomeReady = mayJoin();
        run(machine.onRefused("denied", view));
        check(mayBecomeReady || !machine.isReady(), "a refusal does not replace a comparison");
      } else if (request == Awaited.LOGIN) {
        run(machine.onLoginEnded(oneIn(2)));
      } else if (oneIn(4)) {
        failProbe();
      } else if (request == Awaited.MEMBER_LIST) {
        listMembers();
      } else {
        reportRevision();
      }
    }

    private void failProbe() {
      if (machine.isIdentified() || oneIn(2)) {
        run(machine.onProbeFailed("timed out"));
      } else {
        run(oneIn(2) ? machine.onProbeHeld("held") : machine.onTokenRejected("old", oneIn(2)));
      }
      check(!machine.isReady(), "a member that fails a probe gets no calls");
    }

    private void listMembers() {
      long cluster = oneIn(8) ? CLUSTER + 1 : CLUSTER;
      Role role = oneIn(8) ? Role.LEARNER : Role.VOTER;
      isOfCluster = cluster == CLUSTER && (role == Role.VOTER || !view.mayHaveVoter());
      hasShownRevision |= probe.knownRevision() == 0;
      noteAddresses();
      run(machine.onMemberList(probe, cluster, 1, role, view));
      check((isOfCluster && mayJoin()) || !machine.isMember(), "a stranger loses its calls");
    }

    private void reportRevision() {
      long revision = probe.knownRevision() + random.nextInt(-1, 2);
      boolean isBehind = revision < probe.knownRevision();
      hasShownRevision = !isBehind;
      noteAddresses();
      List<Step> steps = machine.onRevision(probe, revision, view);
      if (steps.get(0) instanceof Step.ReplaceStore) {
        check(
            isBehind && probe.isLinearizable() && mayJoin(), "lag or a stranger replaces no store");
        disconnect();
      } else {
        run(steps);
        check(!isBehind || !machine.isReady(), "a member that is behind gets no calls");
      }
    }

    private void noteAddresses() {
      StoreIdentity witnessed = view.witnessed();
      if (isOfCluster && witnessed != null && !view.isInDoubt() && verdict != Verdict.OTHER) {
        shownStores.add(witnessed);
      }
    }

    private boolean mayJoin() {
      return view.witnessed() != null
          ? shownStores.contains(view.witnessed())
          : verdict == Verdict.SAME || (verdict == Verdict.UNKNOWN && view.isAddressTrusted());
    }

    private void run(List<Step> steps) {
      for (Step step : steps) {
        if (step instanceof Step.Exclude exclude) {
          run(machine.onExcluded(exclude));
        } else {
          perform((Action) step);
        }
      }
    }

    private void perform(Action action) {
      switch (action) {
        case PROBE -> {
          probe = machine.nextProbe(known);
          awaited = Awaited.MEMBER_LIST;
          check(
              probe.isLinearizable() || machine.state() != State.SUSPECTED,
              "a suspected member must reach a leader");
        }
        case PROBE_LATER -> awaited = Awaited.TIMER;
        case READ_REVISION -> awaited = Awaited.REVISION;
        case RENEW_TOKEN, REFRESH_TOKEN -> awaited = Awaited.LOGIN;
        case COMPARE_STORES -> check(view.witnessed() != null, "a comparison needs a witness");
        case ACCEPT -> accept();
        case PUBLISH -> {
          check(
              machine.state() != State.READY || published == State.READY || mayBecomeReady,
              "only an acceptance or a refusal makes a member ready");
          published = machine.state();
        }
        case REPORT_OTHER_STORE, WATCH_HEALTH -> {}
      }
    }

    private void accept() {
      check(isOfCluster, "an accepted member has shown the cluster and its role");
      check(mayJoin(), "an accepted member has shown the store");
      check(hasShownRevision, "an accepted member has shown the revision");
      verdict = Verdict.SAME;
      mayBecomeReady = true;
      // The member's own list may remove its endpoint.
      if (oneIn(20)) {
        disconnect();
      }
      run(machine.onAccepted());
    }
  }
}
