package io.quorate.server.api.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.node.space.QuotaRoom;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.server.api.FakeCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuotaGuardTest {
  private final List<CompletableFuture<String>> alarms = new ArrayList<>();
  private final List<Runnable> running = new ArrayList<>();
  private final CompletableFuture<String> settled = new CompletableFuture<>();
  private long usedBytes;
  private final QuotaRoom room = bytes -> usedBytes + bytes <= 100;
  private final QuotaGuard quota =
      new QuotaGuard(this::raiseAlarm, room, () -> false, () -> settled, Runnable::run);

  private CompletionStage<?> raiseAlarm() {
    CompletableFuture<String> alarm = new CompletableFuture<>();
    alarms.add(alarm);
    return alarm;
  }

  private CompletableFuture<String> write(long bytes) {
    return quota
        .withRoomFor(bytes, () -> CompletableFuture.completedFuture("written"))
        .toCompletableFuture();
  }

  private static void assertNoSpace(CompletableFuture<String> write) {
    assertThatThrownBy(() -> write.getNow("waiting"))
        .hasRootCauseMessage(EtcdError.NO_SPACE.text());
  }

  @Test
  void refusesWritesAfterTheirSharedAlarmIsApplied() {
    assertThat(write(100)).isCompletedWithValue("written");
    List<CompletableFuture<String>> refused = List.of(write(101), write(102));
    assertThat(refused).noneMatch(CompletableFuture::isDone);
    assertThat(alarms).hasSize(1);

    alarms.get(0).complete("applied");
    refused.forEach(QuotaGuardTest::assertNoSpace);
  }

  @Test
  void refusesIfTheAlarmTimesOutAndProposesItAgain() {
    CompletableFuture<String> refused = write(101);
    alarms.get(0).completeExceptionally(new TimeoutException());
    assertNoSpace(refused);

    assertThat(write(101)).isNotDone();
    assertThat(alarms).hasSize(2);
  }

  private CompletableFuture<String> begin(long bytes) {
    Call call = new FakeCall(HeapHolder.unlimited());
    return quota
        .inTurn(call, room, bytes, bytes, running::add, CompletableFuture.completedFuture("begun"))
        .toCompletableFuture();
  }

  @Test
  void writesInFlightCountAgainstTheQuota() {
    List<CompletableFuture<String>> writes = Stream.generate(() -> begin(40)).limit(5).toList();
    assertThat(running).hasSize(2);
    assertThat(alarms).isEmpty();

    usedBytes = 80;
    List.copyOf(running).forEach(Runnable::run);
    for (int i = 0; i < alarms.size(); i++) {
      alarms.get(i).complete("applied");
    }
    assertThat(running).hasSize(2);
    writes.subList(2, 5).forEach(QuotaGuardTest::assertNoSpace);
  }

  @Test
  void writesThatHaveTimedOutCountUntilTheLogIsSettled() {
    List<CompletableFuture<String>> writes = Stream.generate(() -> begin(40)).limit(4).toList();
    for (Runnable end : List.copyOf(running)) {
      quota.timedOut(40);
      end.run();
    }
    assertThat(running).hasSize(2);

    settled.complete("both were dropped");
    assertThat(writes).allMatch(write -> write.getNow("").equals("begun"));
    assertThat(alarms).isEmpty();
  }

  @Test
  void writesThatStoreNothingRaiseNoAlarmAndReturnTheirRoom() {
    List<CompletableFuture<String>> writes = Stream.generate(() -> begin(40)).limit(5).toList();
    for (int i = 0; i < running.size(); i++) {
      running.get(i).run();
    }

    assertThat(writes).allMatch(write -> write.getNow("").equals("begun"));
    assertThat(alarms).isEmpty();
    assertThat(begin(100)).isCompleted();
  }

  @Test
  void aDeletionNeverWaits() {
    usedBytes = 120;

    assertThat(begin(0)).isCompleted();
  }
}
