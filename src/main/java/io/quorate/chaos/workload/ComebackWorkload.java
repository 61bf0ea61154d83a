package io.quorate.chaos.workload;

import io.quorate.chaos.check.ComebackRules;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Runs a recipe whose key comes back by itself. Each step lists the keys, and disturbs the recipe
 * only if its key is there, so that nothing hides a key that stays away.
 *
 * @param <R> the recipe
 */
abstract class ComebackWorkload<R> implements Workload {
  static final Duration TTL = Duration.ofSeconds(5);

  private static final Duration RETURN_WITHIN = ComebackRules.ABSENCE_MAX.plusSeconds(2);
  private static final Duration RETURN_POLL = Duration.ofMillis(100);

  /** One of so many steps closes the recipe; the next one starts another. */
  private static final int STEPS_PER_CLOSE = 20;

  final RecordingClient client;
  final RandomGenerator random;
  private final String prefix;
  private Optional<R> running = Optional.empty();
  private String value = "";
  private long count;

  ComebackWorkload(RecordingClient client, RandomGenerator random, String prefix) {
    this.client = client;
    this.random = random;
    this.prefix = prefix;
  }

  abstract R start(String value);

  /** Uses or disturbs a recipe whose key was just listed as {@code row}. */
  abstract void use(R recipe, KeyState row);

  abstract CompletionStage<Void> closeAsync(R recipe);

  @Override
  public final void step() {
    if (running.isEmpty()) {
      running = Optional.of(start(nextValue()));
    }
    Optional<KeyState> row = list();
    if (row.isEmpty()) {
      return;
    }
    if (random.nextInt(STEPS_PER_CLOSE) == 0) {
      stop();
    } else {
      use(running.orElseThrow(), row.get());
    }
  }

  /** Returns a new value, and records that the key is to have it. */
  final String nextValue() {
    value = client.name() + "." + count++;
    record(true);
    return value;
  }

  private Optional<KeyState> list() {
    return client.invoke(Request.of(new Step.Range(prefix))).stream()
        .flatMap(reply -> reply.results().get(0).rows().stream())
        .filter(row -> row.value().equals(value))
        .findFirst();
  }

  private void stop() {
    CompletionStage<Void> closed = closeAsync(running.orElseThrow());
    running = Optional.empty();
    if (RecordingClient.await(closed.thenApply(done -> true)).isPresent()) {
      record(false);
      list();
    }
  }

  private void record(boolean isWanted) {
    HistoryRecorder recorder = client.recorder();
    recorder.record(new Fact.Presence(recorder.now(), client.name(), prefix, value, isWanted));
  }

  /** Gives a missing key the time that the checker allows, so that a short run proves it too. */
  @Override
  public final void close() {
    if (running.isEmpty()) {
      return;
    }
    long end = client.recorder().now() + RETURN_WITHIN.toNanos();
    while (list().isEmpty() && client.recorder().now() < end) {
      LockSupport.parkNanos(RETURN_POLL.toNanos());
    }
    stop();
  }
}
