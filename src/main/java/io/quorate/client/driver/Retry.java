package io.quorate.client.driver;

import io.quorate.client.wire.transport.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Repeats an attempt, after a back-off, while it fails in a way that is worth waiting out. */
final class Retry {
  private static final Backoff BACKOFF = new Backoff(20, 1_000);

  /** The failure of an attempt that has lasted this long counts as the first. */
  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Scope owner;
  private final Predicate<Throwable> patience;
  private final Consumer<Scope> body;
  private @Nullable Scope wait;
  private int failures;
  private long beganNanos;
  private boolean isCommitted;

  Retry(Scope owner, Predicate<Throwable> patience, Consumer<Scope> body) {
    this.owner = owner;
    this.patience = patience;
    this.body = body;
  }

  void attempt() {
    beganNanos = owner.nanoTime();
    Scope attempt = owner.child(this::onFailure);
    attempt.retry = this;
    attempt.onEnd(why -> {
      if (why == null) {
        endWait();
        if (isCommitted) {
          owner.end();
        }
      }
    });
    attempt.step(() -> body.accept(attempt));
  }

  void commit() {
    isCommitted = true;
  }

  private void onFailure(Throwable why) {
    if (isCommitted || !patience.test(why)) {
      owner.fail(why);
      return;
    }
    // The new wait begins first, so that the log shows one wait and not many.
    Scope next = owner.waitFor(why);
    endWait();
    wait = next;
    failures = owner.nanoTime() - beganNanos >= STEADY_NANOS ? 1 : failures + 1;
    owner.after(Duration.ofMillis(BACKOFF.delayMillis(failures, owner.random())), this::attempt);
  }

  /** A member has served the attempt. */
  void endWait() {
    if (wait != null) {
      wait.end();
      wait = null;
    }
  }
}
