package io.quorate.node.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class BulkWorkThrottleTest {
  private final List<Duration> pauses = new ArrayList<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private long millis;
  private boolean idle;
  private final BulkWorkThrottle throttle = throttle(5, Duration.ZERO);

  private BulkWorkThrottle throttle(int pauseFactor, Duration grace) {
    return new BulkWorkThrottle(
        () -> idle ? 0 : pauseFactor,
        grace,
        () -> millis * 1_000_000,
        (pause, task) -> {
          pauses.add(pause);
          waiting.add(task);
        });
  }

  private CompletionStage<String> work(int tookMillis) {
    return work(throttle, tookMillis);
  }

  private CompletionStage<String> work(BulkWorkThrottle by, int tookMillis) {
    return by.run(() -> {
      millis += tookMillis;
      return "done";
    });
  }

  @Test
  void pausesSeveralTimesAsLongAsTheWork() {
    CompletionStage<String> step = work(30);
    assertThat(pauses).containsExactly(Duration.ofMillis(150));
    assertThat(step.toCompletableFuture()).isNotDone();
    waiting.remove(0).run();
    assertThat(step.toCompletableFuture()).isCompletedWithValue("done");
  }

  @Test
  void pausesOnlyWhileItsFactorIsPositive() {
    idle = true;
    assertThat(work(60).toCompletableFuture()).isDone();
    idle = false;
    assertThat(work(60).toCompletableFuture()).isNotDone();
  }

  @Test
  void pausesOnlyAfterTheGrace() {
    BulkWorkThrottle disk = throttle(1, Duration.ofMillis(70));
    work(disk, 40);
    assertThat(pauses).isEmpty();
    work(disk, 50);
    work(disk, 30);
    assertThat(pauses).containsExactly(Duration.ofMillis(20), Duration.ofMillis(30));
  }

  @Test
  void addsUpShortPauses() {
    for (int step = 0; step < 3; step++) {
      assertThat(work(1).toCompletableFuture()).isDone();
    }
    assertThat(work(1).toCompletableFuture()).isNotDone();
    assertThat(pauses).containsExactly(Duration.ofMillis(20));
    assertThat(work(1).toCompletableFuture()).isDone();
  }

  @Test
  void boundsEachPause() {
    work(60_000);
    assertThat(pauses).containsExactly(Duration.ofMillis(500));
    assertThat(work(1).toCompletableFuture()).isDone();
  }
}
