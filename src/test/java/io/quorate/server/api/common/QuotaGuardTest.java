package io.quorate.server.api.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class QuotaGuardTest {
  private final List<CompletableFuture<String>> alarms = new ArrayList<>();
  private final QuotaGuard quota =
      new QuotaGuard(this::raiseAlarm, bytes -> bytes <= 100, () -> false, Runnable::run);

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
}
