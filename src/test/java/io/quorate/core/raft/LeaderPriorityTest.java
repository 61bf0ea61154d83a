package io.quorate.core.raft;

import static io.quorate.core.raft.LeaderPriority.ABSTAIN_TIMEOUTS;
import static io.quorate.core.raft.LeaderPriority.FORGET_TIMEOUTS;
import static io.quorate.core.raft.LeaderPriority.WAIT_TIMEOUTS_MAX;
import static io.quorate.core.raft.LeaderPriority.WAIT_TIMEOUTS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Three voters and the learner 4, whose messages take no time. Member 1 leads at first. */
class LeaderPriorityTest {
  private static final int TICKS = 10;

  private final TreeMap<Long, RaftCore> cores = new TreeMap<>();
  private final TreeMap<Long, LeaderPriority> priorities = new TreeMap<>();
  private final Deque<Message> network = new ArrayDeque<>();

  /** When transfers began, in election timeouts. */
  private final List<Integer> transfers = new ArrayList<>();

  private Predicate<Message> lost = message -> false;
  private long notApplying;
  private int offers;
  private int ticks;

  private void start(long... byMember) {
    Membership members =
        Reconfiguration.apply(
            Membership.of(Set.of(1L, 2L, 3L)), ConfChange.of(ConfChange.Op.ADD_LEARNER, 4));
    for (long id = 1; id <= 4; id++) {
      SnapshotMeta base = new SnapshotMeta(1, 1, members);
      RaftCore core =
          new SimMember(RaftConfig.of(id), base, 1 << 20, new SeededRandom(id), m -> {}).core();
      cores.put(id, core);
      priorities.put(id, new LeaderPriority(core, byMember[(int) id - 1]));
    }
    cores.get(1L).campaign();
    deliver();
  }

  private void deliver() {
    do {
      Message next = network.poll();
      if (next != null && !lost.test(next)) {
        cores.get(next.to()).step(next);
      }
      cores.values().forEach(this::process);
    } while (!network.isEmpty());
  }

  private void process(RaftCore core) {
    for (Ready ready = core.ready(); !ready.isEmpty(); ready = core.ready()) {
      network.addAll(ready.messages());
      network.addAll(ready.messagesAfterPersist());
      if (ready.persist() != null) {
        core.persisted(ready.persist().ticket());
      }
      if (!ready.committed().isEmpty() && core.id() != notApplying) {
        core.applied(ready.committed().get(ready.committed().size() - 1).index());
      }
    }
  }

  /** Lets election timeouts pass, with a write in each tick; returns the leader afterwards. */
  private long run(int timeouts) {
    for (int i = 0; i < timeouts * TICKS; i++) {
      ticks++;
      cores.get(1L).propose(List.of(Bytes.utf8("v")));
      cores.values().forEach(RaftCore::tick);
      deliver();
      cores.values().forEach(this::offer);
      deliver();
    }
    return cores.get(1L).leader();
  }

  private void offer(RaftCore core) {
    LeaderPriority.Offer offer = priorities.get(core.id()).tick();
    if (offer != null) {
      offers++;
      LeaderPriority.Offer received = LeaderPriority.Offer.decode(offer.encode());
      if (priorities.get(core.leader()).offered(core.id(), received)) {
        transfers.add(ticks / TICKS);
      }
    }
  }

  @Test
  void sendsNothingWithoutPrioritiesOfVoters() {
    start(0, 0, 0, 9);
    assertThat(run(20)).isEqualTo(1);
    assertThat(offers).isZero();
  }

  @Test
  void transfersOnceAfterTheShortestWait() {
    start(0, 1, 1, 0);
    assertThat(run(50)).isEqualTo(2);
    assertThat(transfers).containsExactly(WAIT_TIMEOUTS_MIN);
  }

  @Test
  void staysWithAnEqualOrLowerPriority() {
    start(2, 2, 1, 0);
    run(50);
    assertThat(transfers).isEmpty();
  }

  @Test
  void waitsForAMemberThatAppliesSlowly() {
    start(0, 1, 0, 0);
    notApplying = 2;
    run(20);
    assertThat(transfers).isEmpty();
    assertThat(priorities.get(1L).successor()).isEqualTo(HardState.NOBODY);
  }

  @Test
  void waitsForAMemberWhoseLogIsNotDurable() {
    start(0, 1, 0, 0);
    lost = message -> message instanceof Message.AppendReply && message.from() == 2;
    run(20);
    assertThat(transfers).isEmpty();
  }

  @Test
  void waitsAgainAfterABrokenConnectionOrAnotherPriority() {
    start(0, 1, 0, 0);
    run(WAIT_TIMEOUTS_MIN - 1);
    priorities.get(1L).unreachable(2);
    run(WAIT_TIMEOUTS_MIN - 1);
    priorities.put(2L, new LeaderPriority(cores.get(2L), 2));
    assertThat(run(WAIT_TIMEOUTS_MIN - 1)).isEqualTo(1);
    assertThat(run(2)).isEqualTo(2);
  }

  @Test
  void doublesTheWaitAfterEachFailedTransferUpToItsLimit() {
    start(0, 1, 0, 0);
    lost = message -> message instanceof Message.TimeoutNow;
    assertThat(run(3 * WAIT_TIMEOUTS_MAX + 10)).isEqualTo(1);
    assertThat(transfers).containsExactly(5, 15, 36, 76, 157, 317, 638, 958);
  }

  @Test
  void backsOffFromAMemberThatLosesItsLeadershipAndForgetsThatLater() {
    start(0, 1, 0, 0);
    run(WAIT_TIMEOUTS_MIN + 1);
    cores.get(2L).transferLeadership(1);
    assertThat(run(2 * WAIT_TIMEOUTS_MIN - 1)).isEqualTo(1);
    assertThat(run(FORGET_TIMEOUTS + 5)).isEqualTo(2);
    cores.get(2L).transferLeadership(1);
    assertThat(run(1)).isEqualTo(1);
    assertThat(run(WAIT_TIMEOUTS_MIN)).isEqualTo(2);
  }

  @Test
  void asksForLeadershipBackOnlyAfterAWhileIfToldToStepDown() {
    start(1, 0, 0, 0);
    cores.get(1L).transferLeadership(3);
    priorities.get(1L).abstain();
    assertThat(run(ABSTAIN_TIMEOUTS)).isEqualTo(3);
    assertThat(run(WAIT_TIMEOUTS_MIN + 1)).isEqualTo(1);
  }

  @Test
  void leavesAnotherTransferAlone() {
    start(0, 1, 0, 0);
    run(WAIT_TIMEOUTS_MIN);
    cores.get(1L).transferLeadership(3);
    lost =
        message -> message instanceof Message.TimeoutNow && ticks < WAIT_TIMEOUTS_MIN * TICKS + 3;
    assertThat(run(1)).isEqualTo(3);
    assertThat(transfers).isEmpty();
  }

  @Test
  void namesTheHighestPriorityThatStillOffersAsSuccessor() {
    start(3, 1, 2, 0);
    run(2);
    assertThat(priorities.get(1L).successor()).isEqualTo(3);
    priorities.get(3L).abstain();
    run(2);
    assertThat(priorities.get(1L).successor()).isEqualTo(2);
  }

  @Test
  void aLearnerForgetsOnlyALeaderThatIsSilent() {
    start(0, 0, 0, 0);
    RaftCore learner = cores.get(4L);
    run(3);
    learner.forgetSilentLeader();
    assertThat(learner.leader()).isEqualTo(1);
    lost = message -> message.to() == 4;
    run(2);
    assertThat(learner.leader()).isEqualTo(1);
    learner.forgetSilentLeader();
    assertThat(learner.leader()).isEqualTo(HardState.NOBODY);
  }
}
