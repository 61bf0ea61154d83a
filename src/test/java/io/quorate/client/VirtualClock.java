package io.quorate.client;

import static java.util.concurrent.CompletableFuture.runAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.wire.ClientClock;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Time for clients that stands still until the test advances it, so no time-out expires by itself.
 * Sockets stay real. Where the outcome depends on responses, use the methods that take a client:
 * they wait for a round trip after each timer, so that time cannot outrun the member.
 */
public final class VirtualClock extends ClientClock {
  /**
   * A wait gets this many steps however slow the machine is. While a client makes calls, its
   * deadline timer takes 50 steps for each virtual second.
   */
  private static final int STEPS_MIN = 4_000;

  private final Set<ScheduledExecutorService> loops = ConcurrentHashMap.newKeySet();
  private final ConcurrentSkipListSet<Timer> timers =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::number));
  private final AtomicLong numbers = new AtomicLong();
  private volatile long now;

  private record Timer(
      long dueNanos, long number, ScheduledExecutorService loop, FutureTask<?> task) {}

  /** Opens a client on this clock, and waits until it has begun to dial. */
  public Client open(ClientBuilder builder) {
    int before = loops.size();
    Client client = builder.open(this);
    await().pollInterval(Duration.ofMillis(1)).until(() -> loops.size() > before);
    return client;
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  protected Future<?> schedule(ScheduledExecutorService loop, long millis, Runnable work) {
    FutureTask<?> task = new FutureTask<>(work, null);
    timers.add(new Timer(now + millis * 1_000_000, numbers.incrementAndGet(), loop, task));
    loops.add(loop);
    return task;
  }

  /** Advances by {@code duration}, without waiting for any response. */
  public void advance(Duration duration) {
    long end = now + duration.toNanos();
    run(() -> !runNext(end), () -> {});
    now = end;
  }

  /** Advances by {@code duration} without the event loops, so no timer runs. */
  public void skip(Duration duration) {
    now += duration.toNanos();
  }

  /** Advances by at least {@code duration}, in step with the members of {@code client}. */
  public void advance(Client client, Duration duration) {
    long end = now + duration.toNanos();
    advanceUntil(client, () -> now >= end);
  }

  /** Advances until {@code isDone}, without waiting for any response. Returns by how much. */
  public Duration advanceUntil(BooleanSupplier isDone) {
    return run(isDone, () -> runNext(Long.MAX_VALUE));
  }

  /** As above, in step with the members of {@code client}, which must stay connected. */
  public Duration advanceUntil(Client client, BooleanSupplier isDone) {
    return advanceUntil(() -> {
      Stages.get(client.maintenance().status());
      return isDone.getAsBoolean();
    });
  }

  private Duration run(BooleanSupplier isDone, Runnable step) {
    long begin = now;
    long giveUp = System.nanoTime() + WaitLimit.MAX.toNanos();
    long steps = 0;
    for (drain(); !isDone.getAsBoolean(); drain()) {
      if (++steps > STEPS_MIN) {
        assertThat(giveUp - System.nanoTime()).as("nanoseconds left to wait").isPositive();
      }
      step.run();
    }
    return Duration.ofNanos(now - begin);
  }

  /** Waits for the tasks that are queued on the event loops. */
  private void drain() {
    onEachLoop(loop -> {});
  }

  /** Runs the timers of the next instant that has any; false if none is due by {@code endNanos}. */
  private boolean runNext(long endNanos) {
    if (timers.isEmpty() || timers.first().dueNanos() > endNanos) {
      return false;
    }
    now = Math.max(now, timers.first().dueNanos());
    List<Timer> due = timers.stream().takeWhile(timer -> timer.dueNanos() <= now).toList();
    due.forEach(timers::remove);
    onEachLoop(loop ->
        due.stream().filter(timer -> timer.loop() == loop).forEach(timer -> timer.task().run()));
    return true;
  }

  private void onEachLoop(Consumer<ScheduledExecutorService> work) {
    loops.stream()
        .filter(loop -> !loop.isShutdown())
        .forEach(loop -> Stages.get(runAsync(() -> work.accept(loop), loop)));
  }
}
