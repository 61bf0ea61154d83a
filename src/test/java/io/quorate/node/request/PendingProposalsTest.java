package io.quorate.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.WrittenRevision;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
  private static final long TIMEOUT_NANOS = 1000;
  private static final long BYTES = 10;
  private static final long WINDOW = 100;

  private final RaftInbox inbox = new RaftInbox();
  private final HeapHolder holder = HeapHolder.unlimited();
  private final PendingProposals proposals =
      new PendingProposals(1, 5, TIMEOUT_NANOS, () -> WINDOW, inbox);

  private static RaftInbox.Proposal proposal(long id, long bytes) {
    return RaftInbox.Proposal.command(id, Bytes.wrap(new byte[(int) bytes]));
  }

  private RecordedCompletion<CommandResponse> add(long id, long nowNanos) {
    RecordedCompletion<CommandResponse> outcome = new RecordedCompletion<>();
    assertThat(proposals.add(proposal(id, BYTES), outcome, PairMeter.UNLIMITED, holder, nowNanos))
        .isTrue();
    return outcome;
  }

  @Test
  void completesEachProposalOnce() {
    RecordedCompletion<CommandResponse> first = add(1, 0);
    RecordedCompletion<CommandResponse> second = add(2, 0);
    CommandResponse answer = new CommandResponse.Done(7);
    proposals.done(2, answer);
    assertThat(second.results()).containsExactly(answer);
    assertThat(first.isOpen()).isTrue();
    proposals.failed(1, EtcdError.NO_SPACE.exception());
    assertThat(first.refusals()).containsExactly(EtcdError.NO_SPACE.exception().text());
    proposals.done(1, answer);
    proposals.failed(2, EtcdError.NO_SPACE.exception());
    assertThat(first.results()).isEmpty();
    assertThat(second.refusals()).isEmpty();
  }

  @Test
  void answersALargeBatchOnOtherThreadsAndNeverProposesItAgain() {
    List<StateMachine.Applied> batch = new ArrayList<>();
    List<RecordedCompletion<CommandResponse>> outcomes = new ArrayList<>();
    for (long id = 1; id <= 100; id++) {
      outcomes.add(add(id, 0));
      proposals.submitted(id, 1);
      CommandResponse written = new CommandResponse.Written(new KvOpResult.Put(id, null), 0);
      batch.add(
          new StateMachine.Applied(id, 0, id, written, null, WrittenRevision.NONE, List.of()));
    }
    List<Runnable> tasks = new ArrayList<>();

    proposals.applied(batch.subList(0, 1), tasks::add);
    assertThat(tasks).isEmpty();
    proposals.applied(batch.subList(1, 100), tasks::add);
    proposals.reproposeLost(2);

    assertThat(inbox.isEmpty()).isTrue();
    assertThat(outcomes.subList(1, 100)).allMatch(RecordedCompletion::isOpen);
    assertThat(tasks).hasSize(2);
    tasks.forEach(Runnable::run);
    for (int i = 0; i < batch.size(); i++) {
      assertThat(outcomes.get(i).results()).containsExactly(batch.get(i).response());
    }
  }

  @Test
  void ignoresProposalsOfOtherMembers() {
    RecordedCompletion<CommandResponse> mine = add(1, 0);
    proposals.done(99, new CommandResponse.Done(7));
    proposals.failed(98, EtcdError.NO_SPACE.exception());
    assertThat(mine.isOpen()).isTrue();
  }

  @Test
  void failsOnlyProposalsThatTimedOut() {
    // The clock may overflow.
    long start = Long.MAX_VALUE - 500;
    RecordedCompletion<CommandResponse> old = add(1, start);
    RecordedCompletion<CommandResponse> young = add(2, start + 600);
    proposals.expire(start + TIMEOUT_NANOS - 1, () -> Set.of(), Runnable::run);
    assertThat(old.isOpen()).isTrue();
    proposals.expire(start + TIMEOUT_NANOS, () -> Set.of(2L), Runnable::run);
    assertThat(old.refusals()).containsExactly(EtcdError.TIMEOUT.exception().text());
    assertThat(young.isOpen()).isTrue();
    proposals.expire(start + 600 + TIMEOUT_NANOS, () -> Set.of(2L), Runnable::run);
    assertThat(young.refusals()).containsExactly(EtcdError.DEADLINE_EXCEEDED.exception().text());
  }

  @Test
  void rejectsProposalsBeyondItsLimit() {
    for (long id = 1; id <= PendingProposals.PENDING_MAX; id++) {
      assertThat(
              proposals.add(
                  proposal(id, BYTES), new RecordedCompletion<>(), PairMeter.UNLIMITED, holder, 0))
          .isTrue();
    }
    RecordedCompletion<CommandResponse> late = new RecordedCompletion<>();
    assertThat(proposals.add(proposal(0, BYTES), late, PairMeter.UNLIMITED, holder, 0)).isFalse();
    assertThat(proposals.add(proposal(0, BYTES), late, PairMeter.UNLIMITED, holder, 0)).isFalse();
    assertThat(late.isOpen()).isTrue();
    HeapHolder light = HeapHolder.unlimited();
    assertThat(
            proposals.add(
                proposal(-2, BYTES), new RecordedCompletion<>(), PairMeter.UNLIMITED, light, 0))
        .isTrue();
    proposals.done(-2, new CommandResponse.Done(1));
    proposals.done(5, new CommandResponse.Done(1));
    proposals.done(5, new CommandResponse.Done(1));
    assertThat(proposals.add(proposal(0, BYTES), late, PairMeter.UNLIMITED, holder, 0)).isTrue();
    assertThat(proposals.add(proposal(-1, BYTES), late, PairMeter.UNLIMITED, holder, 0)).isFalse();
    proposals.expire(TIMEOUT_NANOS, () -> Set.of(), Runnable::run);
    for (long id = 1; id <= PendingProposals.PENDING_MAX; id++) {
      assertThat(
              proposals.add(
                  proposal(id, BYTES), new RecordedCompletion<>(), PairMeter.UNLIMITED, holder, 0))
          .isTrue();
    }
  }

  @Test
  void aProposalHoldsHeapUntilItEnds() {
    proposals.add(proposal(1, 1 << 20), new RecordedCompletion<>(), PairMeter.UNLIMITED, holder, 0);
    assertThat(holder.bytes(HeapUse.PROPOSALS)).isBetween(2L << 20, 3L << 20);
    proposals.expire(TIMEOUT_NANOS, () -> Set.of(), Runnable::run);
    assertThat(holder.bytes(HeapUse.PROPOSALS)).isZero();
  }

  @Test
  void submittedProposalsFillTheWindowUntilTheyEnd() {
    for (long id = 1; id <= 4; id++) {
      add(id, 0);
      inbox.put(proposal(id, BYTES));
    }
    assertThat(proposals.submittableBytes()).isEqualTo(WINDOW);
    assertThat(inbox.take(100, WINDOW)).hasSize(3);
    assertThat(proposals.submittableBytes()).isNegative();

    AtomicInteger wakeUps = new AtomicInteger();
    inbox.connect(wakeUps::incrementAndGet);
    inbox.clearWakeUp();
    proposals.done(1, new CommandResponse.Done(1));
    assertThat(proposals.submittableBytes()).isPositive();
    assertThat(wakeUps).hasValue(2);
  }

  private List<Long> reproposed() {
    List<RaftInbox.Proposal> queued = inbox.take(100, Long.MAX_VALUE);
    inbox.putBack(queued);
    return queued.stream().map(RaftInbox.Proposal::id).toList();
  }

  @Test
  void reproposesWhatCanNoLongerCommit() {
    for (long id = 1; id <= 5; id++) {
      add(id, 0);
    }
    proposals.submitted(3, 2);
    proposals.submitted(1, 2);
    proposals.submitted(4, 3);
    proposals.submitted(5, 2);
    proposals.notSubmitted(5);
    proposals.reproposeLost(2);
    assertThat(reproposed()).as("an entry of its own term says nothing of it").isEmpty();
    proposals.reproposeLost(3);
    assertThat(reproposed()).containsExactly(1L, 3L);
    proposals.reproposeLost(4);
    assertThat(reproposed()).as("nothing is in the log twice").containsExactly(1L, 3L, 4L);
  }

  @Test
  void neverReproposesWhatMayBeCommitted() {
    for (long id = 1; id <= 3; id++) {
      add(id, 0);
    }
    proposals.submitted(1, 2);
    proposals.submitted(2, 2);
    proposals.done(1, new CommandResponse.Done(1));
    proposals.snapshotInstalled();
    proposals.submitted(3, 3);
    proposals.reproposeLost(9);
    assertThat(reproposed()).containsExactly(3L);
  }

  @Test
  void failsAllWhenTheMemberStops() {
    RecordedCompletion<CommandResponse> first = add(1, 0);
    RecordedCompletion<CommandResponse> second = add(2, 0);
    proposals.stop();
    assertThat(first.refusals()).containsExactly(EtcdError.STOPPED.exception().text());
    assertThat(second.refusals()).hasSize(1);
  }

  @Test
  void givesUniqueIdsToMembersWhoseIdsEndAlike() {
    Set<Long> ids = new HashSet<>();
    for (long member : List.of(0x1_cdefL, 0x2_cdefL)) {
      ids.add(new PendingProposals(member, 5, TIMEOUT_NANOS, () -> WINDOW, inbox).newId());
    }
    assertThat(ids).hasSize(2);
  }

  @Test
  void idsDoNotOverflowIntoThoseOfAnotherMember() {
    PendingProposals aged =
        new PendingProposals(1, 0xffff_ffffL, TIMEOUT_NANOS, () -> WINDOW, inbox);
    PendingProposals other = new PendingProposals(2, 0, TIMEOUT_NANOS, () -> WINDOW, inbox);
    Set<Long> ids = new HashSet<>();
    for (int i = 0; i < 1000; i++) {
      ids.add(aged.newId());
      ids.add(other.newId());
    }
    assertThat(ids.size()).isEqualTo(2000);
  }

  @Test
  void givesUniqueIdsAcrossMembersAndRuns() {
    Set<Long> ids = new HashSet<>();
    for (long member = 1; member <= 3; member++) {
      for (long start = 1; start <= 3; start++) {
        PendingProposals run =
            new PendingProposals(member, start * 1000, TIMEOUT_NANOS, () -> WINDOW, inbox);
        for (int i = 0; i < 1000; i++) {
          assertThat(ids.add(run.newId())).isTrue();
        }
      }
    }
  }
}
