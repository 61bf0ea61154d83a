package io.quorate.client.driver;

import io.quorate.client.Client;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Why recipes wait. All steps that wait under one name share one wait, which is logged when it
 * begins, when its trouble changes, and when it ends.
 */
final class Waits {
  /** A shorter wait, such as that for a new connection, is not logged, unless the store is full. */
  private static final Duration UNLOGGED_MAX = Duration.ofSeconds(1);

  private final Map<Subject, Wait> waits = new HashMap<>();

  /** Names are unique only within a namespace, and so within one view of the client. */
  private record Subject(Client client, String name) {}

  private static final class Wait {
    /** Lasts as long as the wait. */
    final Scope scope;

    final long sinceNanos;
    Throwable cause;
    final Map<Scope, Throwable> steps = new LinkedHashMap<>();
    @Nullable Trouble logged;

    Wait(Scope scope, Throwable cause) {
      this.scope = scope;
      this.sinceNanos = scope.nanoTime();
      this.cause = cause;
    }

    void log() {
      if (logged != Trouble.of(cause)) {
        logged = Trouble.of(cause);
        scope.log(Level.WARNING, "waits: " + cause.getMessage(), null);
      }
    }

    void end() {
      if (logged != null) {
        long millis = TimeUnit.NANOSECONDS.toMillis(scope.nanoTime() - sinceNanos);
        scope.log(Level.INFO, "no longer waits, after " + millis + " ms", null);
      }
      scope.end();
    }
  }

  /** Lets {@code step} wait until it ends. */
  void add(Scope step, Throwable cause) {
    Subject subject = new Subject(step.client(), step.name());
    Wait wait = waits.computeIfAbsent(subject, _ -> new Wait(step.detached(), cause));
    wait.cause = cause;
    if (wait.logged != null || Trouble.of(cause) == Trouble.FULL) {
      wait.log();
    } else if (wait.steps.isEmpty()) {
      wait.scope.after(UNLOGGED_MAX, wait::log);
    }
    wait.steps.put(step, cause);
    step.onEnd(_ -> {
      wait.steps.remove(step);
      if (wait.steps.isEmpty()) {
        waits.remove(subject);
        wait.end();
      }
    });
  }

  /** Why a step of the recipe {@code scope} waits. */
  Optional<Throwable> causeOf(Scope scope) {
    return Optional.ofNullable(waits.get(new Subject(scope.client(), scope.name()))).stream()
        .flatMap(wait -> wait.steps.entrySet().stream())
        .filter(step -> step.getKey().worksFor(scope))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  int size() {
    return waits.size();
  }
}
