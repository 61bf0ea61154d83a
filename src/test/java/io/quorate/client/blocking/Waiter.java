package io.quorate.client.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.testkit.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A thread that waits in a blocking call. */
record Waiter(Thread thread, CompletableFuture<Void> done, AtomicBoolean endedInterrupted) {
  /** Starts {@code call}, and returns when it waits. */
  static Waiter start(Runnable call) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    AtomicBoolean endedInterrupted = new AtomicBoolean();
    Thread thread =
        new Thread(() -> {
          try {
            call.run();
            done.complete(null);
          } catch (RuntimeException e) {
            endedInterrupted.set(Thread.currentThread().isInterrupted());
            done.completeExceptionally(e);
          }
        });
    thread.setDaemon(true);
    thread.start();
    await().until(() -> done.isDone() || thread.getState().name().endsWith("WAITING"));
    assertThat(done).isNotDone();
    return new Waiter(thread, done, endedInterrupted);
  }

  /** Interrupts the thread, which must stay interrupted, and returns what the call threw. */
  Throwable interrupt() {
    thread.interrupt();
    Throwable thrown = Stages.failure(done);
    assertThat(endedInterrupted).isTrue();
    return thrown;
  }
}
