package io.quorate.simulator.recipes;

import io.quorate.client.wire.transport.Scheduler;
import io.quorate.simulator.SimLog;
import io.quorate.simulator.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The process of a program, in virtual time. It can pause and crash, and its clock is wrong. */
final class SimScheduler extends Scheduler {
  private static final long START_UNIX_MICROS = 1_800_000_000_000_000L;

  /** A task that may block. Its interrupts reach the real thread when that resumes. */
  private final class Spawned {
    private boolean isInterrupted;
    private Runnable wake = () -> {};

    void interrupt() {
      isInterrupted = true;
      wake.run();
      if (current == this) {
        resume();
      }
    }

    void resume() {
      current = this;
      if (isInterrupted) {
        isInterrupted = false;
        Thread.currentThread().interrupt();
      }
    }
  }

  private final Scene scene;
  private final String name;
  private final Runnable beforeTask;
  private final long originNanos;
  private final long skewMicros;
  private final Deque<Runnable> held = new ArrayDeque<>();
  private @Nullable Spawned current;
  private boolean isUp = true;
  private boolean isPaused;

  SimScheduler(Scene scene, String name, Runnable beforeTask) {
    this.scene = scene;
    this.name = name;
    this.beforeTask = beforeTask;
    this.originNanos = scene.random.nextLong() >> 2;
    this.skewMicros = scene.oneOf(0, 0, -300, 2_000, -5_000) * 1_000L;
  }

  @Override
  public long nanoTime() {
    return originNanos + scene.time.now();
  }

  @Override
  public long unixMicros() {
    return START_UNIX_MICROS + skewMicros + scene.time.now() / VirtualTime.MICROS;
  }

  @Override
  public RandomGenerator random() {
    return scene.random::nextLong;
  }

  @Override
  public long uniqueId() {
    return scene.random.nextLong();
  }

  @Override
  public Runnable after(Duration delay, Runnable work) {
    Future<?> timer = timer(delay.toNanos() + scene.upTo(1), work);
    return () -> timer.cancel(false);
  }

  /** As {@link #later}, unless the result is cancelled. */
  Future<?> timer(long nanos, Runnable work) {
    CompletableFuture<Boolean> fired = new CompletableFuture<>();
    later(
        Math.max(0, nanos),
        () -> {
          if (fired.complete(true)) {
            work.run();
          }
        });
    return fired;
  }

  @Override
  public Runnable spawn(Runnable work) {
    Spawned thread = new Spawned();
    later(
        scene.upTo(2),
        () -> {
          thread.resume();
          try {
            work.run();
          } finally {
            current = null;
            var _ = Thread.interrupted();
          }
        });
    return thread::interrupt;
  }

  /** Blocks a spawned task. */
  void sleep(long nanos) throws InterruptedException {
    park(wake -> later(nanos, wake));
  }

  /** Blocks a spawned task until {@code stage} is complete. */
  <T> T await(CompletionStage<T> stage) throws InterruptedException, ExecutionException {
    park(wake -> stage.whenComplete((_, _) -> wake.run()));
    return stage.toCompletableFuture().get();
  }

  private void park(Consumer<Runnable> waker) throws InterruptedException {
    Spawned thread = current;
    if (thread == null) {
      scene.check(!isUp, "%s runs code that may block on a thread that must not", name);
      throw new CancellationException();
    }
    thread.resume();
    if (!Thread.currentThread().isInterrupted()) {
      CompletableFuture<Boolean> woken = new CompletableFuture<>();
      thread.wake = () -> woken.complete(true);
      waker.accept(thread.wake);
      current = null;
      scene.time.block(wake -> woken.thenRun(() -> later(0, wake)));
      if (!isUp) {
        throw new CancellationException("the process has ended");
      }
      SimLog.enter(name, scene.time.now());
      thread.resume();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Runs {@code task} after {@code nanos} and any pause, unless the process has ended by then. */
  void later(long nanos, Runnable task) {
    if (isUp) {
      scene.time.after(nanos, () -> run(task));
    }
  }

  private void run(Runnable task) {
    if (isPaused || !held.isEmpty()) {
      held.add(task);
    } else {
      runNow(task);
    }
  }

  private void runNow(Runnable task) {
    if (isUp) {
      SimLog.enter(name, scene.time.now());
      beforeTask.run();
      task.run();
    }
  }

  void pause(long nanos) {
    if (!isPaused) {
      isPaused = true;
      scene.time.after(
          nanos,
          () -> {
            isPaused = false;
            runHeld();
          });
    }
  }

  /** One event for each task, since an event can wake only one thread. */
  private void runHeld() {
    if (!isPaused && !held.isEmpty()) {
      scene.time.after(0, this::runHeld);
      runNow(held.remove());
    }
  }

  boolean isUp() {
    return isUp;
  }

  void end() {
    isUp = false;
    held.clear();
  }
}
