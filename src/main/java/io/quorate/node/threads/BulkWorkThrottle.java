package io.quorate.node.threads;

import io.quorate.platform.threads.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Throttles bulk work, so that writes keep the processor or the disk: after a step comes a pause
 * that is as long as the step took, or longer. Work for a processor counts only the time of its
 * thread on one, and not how long it waits for the disk; it has no pauses while processors are
 * idle. No work pauses while the member serves no requests. For one step at a time.
 */
public final class BulkWorkThrottle {
  /** Work for a disk pauses as long as it takes. */
  private static final int DISK_PAUSE_FACTOR = 1;

  /**
   * Work that reads a disk pauses twice as long as it takes, since no client sets it a time-out.
   */
  private static final int READ_PAUSE_FACTOR = 2;

  /** How long work that writes has no pauses: {@code etcdctl defrag} waits for 5 s by default. */
  private static final Duration DISK_GRACE = Duration.ofSeconds(3);

  /** Shorter pauses are added up, since timers are coarse. */
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(20).toNanos();

  /** The longest pause. It keeps a step that something else delayed from causing a long one. */
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(500).toNanos();

  private final IntSupplier pauseFactor;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> timer;
  private long graceNanos;
  private long owedNanos;

  /**
   * A throttle that measures with {@code nanoTime}, a clock like {@link System#nanoTime}.
   *
   * @param pauseFactor how many times as long as a step the pause after it is; asked after each
   * @param grace how long the steps may take together before the first pause
   */
  public BulkWorkThrottle(
      IntSupplier pauseFactor,
      Duration grace,
      LongSupplier nanoTime,
      BiConsumer<Duration, Runnable> timer) {
    this.pauseFactor = pauseFactor;
    this.graceNanos = grace.toNanos();
    this.nanoTime = nanoTime;
    this.timer = timer;
  }

  /**
   * A throttle of work that needs a processor, with the timer of {@code threads}. While processors
   * are busy, it gets half of one.
   *
   * @param requests a number that grows with each request that the member serves
   */
  public static BulkWorkThrottle ofProcessor(LongSupplier requests, MemberThreads threads) {
    return of(
        () -> IdleProcessors.OF_MACHINE.getAsBoolean() ? 0 : 1,
        Duration.ZERO,
        threads.clock()::threadCpuNanos,
        requests,
        threads);
  }

  /** Like {@link #ofProcessor}, for work that syncs a file in each step. */
  public static BulkWorkThrottle ofDisk(LongSupplier requests, MemberThreads threads) {
    return of(() -> DISK_PAUSE_FACTOR, DISK_GRACE, threads.clock()::nanoTime, requests, threads);
  }

  /** Like {@link #ofProcessor}, for work that reads a file in each step. */
  public static BulkWorkThrottle ofDiskReads(LongSupplier requests, MemberThreads threads) {
    return of(() -> READ_PAUSE_FACTOR, Duration.ZERO, threads.clock()::nanoTime, requests, threads);
  }

  private static BulkWorkThrottle of(
      IntSupplier pauseFactor,
      Duration grace,
      LongSupplier nanoTime,
      LongSupplier requests,
      MemberThreads threads) {
    RecentRequests serving = new RecentRequests(requests, 0, threads.clock()::nanoTime);
    return new BulkWorkThrottle(
        () -> serving.getAsBoolean() ? pauseFactor.getAsInt() : 0,
        grace,
        nanoTime,
        threads::schedule);
  }

  /**
   * Runs {@code step} at once; completes when the next step may begin. Throws what the step throws.
   */
  public <T> CompletionStage<T> run(Supplier<T> step) {
    long startNanos = nanoTime.getAsLong();
    T result = step.get();
    long tookNanos = nanoTime.getAsLong() - startNanos;
    long freeNanos = Math.min(tookNanos, graceNanos);
    graceNanos -= freeNanos;
    owedNanos += (tookNanos - freeNanos) * pauseFactor.getAsInt();
    if (owedNanos < PAUSE_NANOS_MIN) {
      return CompletableFuture.completedFuture(result);
    }
    Duration pause = Duration.ofNanos(Math.min(owedNanos, PAUSE_NANOS_MAX));
    owedNanos = 0;
    CompletableFuture<T> afterPause = new CompletableFuture<>();
    timer.accept(pause, () -> afterPause.complete(result));
    return afterPause;
  }

  /** Runs {@code step} on {@code pool} until it returns false; fails with what it throws. */
  public CompletableFuture<Void> repeat(BooleanSupplier step, Executor pool) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    repeat(step, pool, end);
    return end;
  }

  private void repeat(BooleanSupplier step, Executor pool, CompletableFuture<Void> end) {
    var _ =
        CompletableFuture.supplyAsync(() -> run(step::getAsBoolean), pool)
            .thenCompose(paused -> paused)
            .whenComplete((more, failure) -> {
              if (failure != null) {
                end.completeExceptionally(Failures.unwrap(failure));
              } else if (more) {
                repeat(step, pool, end);
              } else {
                end.complete(null);
              }
            });
  }
}
