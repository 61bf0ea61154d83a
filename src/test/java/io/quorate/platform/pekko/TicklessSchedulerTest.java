package io.quorate.platform.pekko;

import static io.quorate.testkit.Waits.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.quorate.platform.pekko.TicklessScheduler.Grid;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.event.NoLogging$;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.concurrent.ExecutionContext;

/** Tests the scheduler with an executor whose tasks the test runs. */
class TicklessSchedulerTest {
  private static final Duration SOON = Duration.ofMillis(1);
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Runnable> due = new LinkedBlockingQueue<>();
  private final ExecutionContext executor = ExecutionContext.fromExecutor(due::add);
  private final BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
  private final AtomicInteger runs = new AtomicInteger();
  private final Runnable task = runs::incrementAndGet;

  @AutoClose
  private final TicklessScheduler scheduler =
      new TicklessScheduler(
          ConfigFactory.empty(),
          NoLogging$.MODULE$,
          work -> {
            Thread thread = new Thread(work);
            thread.setUncaughtExceptionHandler((any, error) -> uncaught.add(error));
            threads.add(thread);
            return thread;
          });

  private static long millis(long count) {
    return Duration.ofMillis(count).toNanos();
  }

  /** Waits until every timer with a delay of {@link #SOON} has fired; returns their number. */
  private int countFired() throws InterruptedException {
    Runnable last = () -> {};
    scheduler.scheduleOnce(SOON.multipliedBy(3), last, executor);
    int count = 0;
    while (!take(due).equals(last)) {
      count++;
    }
    return count;
  }

  @ParameterizedTest
  @CsvSource({
    "100, 303, 400", // A run that ends a little late does not delay the next one.
    "100, 370, 500", // After a pause, two runs are at least half an interval apart.
    "1000, 303, 1300",
    "250, 253, 500",
    "30, 61, 90"
  })
  void repeatedTasksKeepTheirIntervalOnOneGrid(long interval, long ended, long next) {
    assertThat(Grid.of(millis(interval)).untilNext(millis(ended))).isEqualTo(millis(next - ended));
  }

  @Test
  void firstRunIsNeverEarly() {
    Grid grid = Grid.of(millis(500));
    assertThat(grid.untilFirst(millis(10), millis(500))).isEqualTo(millis(590));
    assertThat(grid.untilFirst(millis(100), millis(500))).isEqualTo(millis(500));
    assertThat(grid.untilFirst(millis(10), Long.MAX_VALUE)).isGreaterThan(NEVER.toNanos());
  }

  @Test
  void sleepsWithoutATimeOutWhileItHasNoTimer() throws InterruptedException {
    Cancellable timer = scheduler.scheduleOnce(NEVER, task, executor);
    assertThat(timer.cancel()).isTrue();
    assertThat(timer.isCancelled()).isTrue();
    assertThat(countFired()).isZero();
    await().until(() -> threads.get(0).getState() == Thread.State.WAITING);
  }

  @Test
  void timerThatHasFiredCannotBeCancelled() throws InterruptedException {
    Cancellable timer = scheduler.scheduleOnce(SOON, task, executor);
    assertThat(take(due)).isSameAs(task);
    assertThat(timer.cancel()).isFalse();
    assertThat(timer.isCancelled()).isFalse();
  }

  @Test
  void repeatsATaskOnlyAfterItHasRunAndUntilItIsCancelled() throws InterruptedException {
    Cancellable timer = scheduler.scheduleWithFixedDelay(SOON, SOON, task, executor);
    Runnable first = take(due);
    assertThat(countFired()).isZero();
    first.run();
    Runnable second = take(due);
    assertThat(timer.cancel()).isTrue();
    second.run();
    assertThat(countFired()).isZero();
    assertThat(runs).hasValue(2);
  }

  @Test
  void closingRunsOnlyTheTasksThatStopDispatchers() throws InterruptedException {
    scheduler.scheduleWithFixedDelay(SOON, SOON, task, executor);
    Runnable repetition = take(due);
    Scheduler.TaskRunOnClose stop = () -> {};
    scheduler.scheduleOnce(NEVER, task, executor);
    scheduler.scheduleOnce(NEVER, stop, executor);

    scheduler.close();
    repetition.run();
    assertThat(due).containsExactly(stop);
    assertThatIllegalStateException()
        .isThrownBy(() -> scheduler.scheduleOnce(SOON, stop, executor));
    await().until(() -> !threads.get(0).isAlive());
  }

  @Test
  void theLongestDelayIsAcceptedAndHoldsUpNoOtherTimer() throws InterruptedException {
    Duration longest = Duration.ofNanos(Long.MAX_VALUE);
    scheduler.scheduleOnce(longest, task, executor);
    scheduler.scheduleWithFixedDelay(longest, longest, task, executor);
    assertThat(countFired()).isZero();
  }

  @Test
  void anErrorThatLosesATimerReachesTheHandlerOfItsThread() throws InterruptedException {
    Error error = new OutOfMemoryError("unable to create native thread");
    scheduler.scheduleOnce(
        SOON,
        task,
        ExecutionContext.fromExecutor(any -> {
          throw error;
        }));
    assertThat(countFired()).isZero();
    assertThat(uncaught).containsExactly(error);
  }
}
