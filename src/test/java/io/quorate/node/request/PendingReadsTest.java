package io.quorate.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingReadsTest {
  private static final long TIMEOUT_NANOS = 1000;

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final PendingReads queue = new PendingReads(tasks::add, TIMEOUT_NANOS, 1);

  private RecordedCompletion<ReadConfirmed> add(long nowNanos) {
    RecordedCompletion<ReadConfirmed> outcome = new RecordedCompletion<>();
    assertThat(queue.add(outcome, nowNanos)).isTrue();
    return outcome;
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static boolean isDone(RecordedCompletion<ReadConfirmed> outcome) {
    return outcome.results().equals(List.of(ReadConfirmed.CONFIRMED))
        && outcome.refusals().isEmpty();
  }

  private static boolean isRefused(RecordedCompletion<ReadConfirmed> outcome, EtcdError error) {
    return outcome.refusals().equals(List.of(error.exception().text()))
        && outcome.results().isEmpty();
  }

  @Test
  void isImmediateUntilItStops() {
    assertThat(queue.isImmediate()).isFalse();
    queue.setImmediate(true);
    assertThat(queue.isImmediate()).isTrue();
    queue.stop();
    assertThat(queue.isImmediate()).isFalse();
  }

  @Test
  void beginsNoRoundWithoutReads() {
    assertThat(queue.nextBatch()).isZero();
    assertThat(queue.unanswered()).isZero();
  }

  @Test
  void sharesTheNextRoundAmongReadsThatArriveDuringOne() {
    RecordedCompletion<ReadConfirmed> first = add(0);
    long one = queue.nextBatch();
    assertThat(one).isNotZero();
    RecordedCompletion<ReadConfirmed> second = add(0);
    RecordedCompletion<ReadConfirmed> third = add(0);
    assertThat(queue.nextBatch()).isZero();
    assertThat(queue.unanswered()).isEqualTo(one);
    queue.confirmed(one, 5, 5);
    runTasks();
    assertThat(isDone(first)).isTrue();
    assertThat(second.isOpen()).isTrue();
    long two = queue.nextBatch();
    assertThat(two).isNotZero().isNotEqualTo(one);
    queue.confirmed(two, 5, 9);
    runTasks();
    assertThat(isDone(second)).isTrue();
    assertThat(isDone(third)).isTrue();
    assertThat(queue.unanswered()).isZero();
  }

  @Test
  void ignoresConfirmationsOfOtherRounds() {
    RecordedCompletion<ReadConfirmed> read = add(0);
    long round = queue.nextBatch();
    queue.confirmed(round + 1, 5, 5);
    runTasks();
    assertThat(read.isOpen()).isTrue();
    queue.confirmed(round, 5, 5);
    queue.confirmed(round, 5, 5);
    runTasks();
    assertThat(isDone(read)).isTrue();
  }

  @Test
  void aConfirmationOfTheLeaderDoesNotWaitForALargeEntry() {
    RecordedCompletion<ReadConfirmed> before = new RecordedCompletion<>();
    queue.addConfirmation(before, 0);
    RecordedCompletion<ReadConfirmed> read = add(0);
    queue.confirmed(queue.nextBatch(), 7, 6);
    runTasks();
    assertThat(before.isOpen()).isTrue();

    queue.applied(6, true);
    RecordedCompletion<ReadConfirmed> during = new RecordedCompletion<>();
    queue.addConfirmation(during, 0);
    queue.confirmed(queue.nextBatch(), 7, 6);
    runTasks();
    assertThat(isDone(before)).isTrue();
    assertThat(isDone(during)).isTrue();
    assertThat(read.isOpen()).isTrue();

    queue.applied(7, false);
    runTasks();
    assertThat(isDone(read)).isTrue();
  }

  @Test
  void waitsUntilTheConfirmedIndexIsApplied() {
    RecordedCompletion<ReadConfirmed> first = add(0);
    queue.confirmed(queue.nextBatch(), 7, 6);
    RecordedCompletion<ReadConfirmed> second = add(0);
    queue.confirmed(queue.nextBatch(), 9, 6);
    queue.applied(6, false);
    runTasks();
    assertThat(first.isOpen()).isTrue();
    queue.applied(7, false);
    runTasks();
    assertThat(isDone(first)).isTrue();
    assertThat(second.isOpen()).isTrue();
    queue.applied(20, false);
    runTasks();
    assertThat(isDone(second)).isTrue();
  }

  @Test
  void servesALargeBatchInSeveralTasks() {
    List<RecordedCompletion<ReadConfirmed>> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(add(0));
    }
    queue.confirmed(queue.nextBatch(), 1, 1);
    assertThat(tasks).hasSize(4);
    runTasks();
    assertThat(all).allMatch(PendingReadsTest::isDone);
  }

  @Test
  void failsReadsThatTimedOutInEveryState() {
    RecordedCompletion<ReadConfirmed> confirmed = add(0);
    queue.confirmed(queue.nextBatch(), 99, 1);
    RecordedCompletion<ReadConfirmed> asked = add(100);
    long round = queue.nextBatch();
    RecordedCompletion<ReadConfirmed> fresh = add(200);
    RecordedCompletion<ReadConfirmed> young = add(300);
    queue.expire(TIMEOUT_NANOS - 1);
    runTasks();
    assertThat(List.of(confirmed, asked, fresh, young)).allMatch(RecordedCompletion::isOpen);
    queue.expire(TIMEOUT_NANOS);
    assertThat(confirmed.isOpen()).as("Raft's thread sends no response").isTrue();
    runTasks();
    assertThat(isRefused(confirmed, EtcdError.TIMEOUT)).isTrue();
    queue.expire(TIMEOUT_NANOS + 200);
    runTasks();
    assertThat(isRefused(asked, EtcdError.TIMEOUT)).isTrue();
    assertThat(isRefused(fresh, EtcdError.TIMEOUT)).isTrue();
    assertThat(young.isOpen()).isTrue();
    assertThat(queue.unanswered()).isZero();
    queue.confirmed(round, 1, 1);
    queue.applied(99, false);
    queue.confirmed(queue.nextBatch(), 99, 99);
    runTasks();
    assertThat(isDone(young)).isTrue();
    assertThat(isRefused(confirmed, EtcdError.TIMEOUT)).isTrue();
    assertThat(isRefused(asked, EtcdError.TIMEOUT)).isTrue();
  }

  @Test
  void keepsTheOtherReadsOfARoundWhenSomeTimeOut() {
    RecordedCompletion<ReadConfirmed> old = add(0);
    RecordedCompletion<ReadConfirmed> young = add(500);
    long round = queue.nextBatch();
    queue.expire(TIMEOUT_NANOS);
    runTasks();
    assertThat(isRefused(old, EtcdError.TIMEOUT)).isTrue();
    assertThat(queue.unanswered()).isEqualTo(round);
    queue.confirmed(round, 1, 1);
    runTasks();
    assertThat(isDone(young)).isTrue();
  }

  @Test
  void rejectsReadsBeyondItsLimit() {
    for (int i = 0; i < PendingReads.WAITING_MAX; i++) {
      assertThat(queue.add(new RecordedCompletion<>(), 0)).isTrue();
    }
    assertThat(queue.add(new RecordedCompletion<>(), 0)).isFalse();
    queue.confirmed(queue.nextBatch(), 1, 1);
    assertThat(queue.add(new RecordedCompletion<>(), 0)).isTrue();
    queue.expire(TIMEOUT_NANOS);
    for (int i = 0; i < PendingReads.WAITING_MAX; i++) {
      assertThat(queue.add(new RecordedCompletion<>(), 0)).isTrue();
    }
    assertThat(queue.add(new RecordedCompletion<>(), 0)).isFalse();
  }

  @Test
  void failsAllWhenTheMemberStops() {
    RecordedCompletion<ReadConfirmed> confirmed = add(0);
    queue.confirmed(queue.nextBatch(), 99, 1);
    RecordedCompletion<ReadConfirmed> asked = add(0);
    queue.nextBatch();
    RecordedCompletion<ReadConfirmed> fresh = add(0);
    queue.stop();
    assertThat(List.of(confirmed, asked, fresh))
        .allMatch(outcome -> isRefused(outcome, EtcdError.STOPPED));
    queue.applied(99, false);
    runTasks();
    assertThat(confirmed.results()).isEmpty();
  }
}
