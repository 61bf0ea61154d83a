package io.quorate.chaos.workload;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.history.Step;
import io.quorate.client.recipe.Counter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Increments one counter several times at once, so that the recipe combines the increments. */
final class CounterWorkload implements Workload {
  private static final String NAME = "counter/0";
  private static final int AT_ONCE = 3;
  private static final long WAIT_SECONDS_MAX = 20;

  private final RecordingClient client;
  private final Counter counter;
  private long steps;

  CounterWorkload(RecordingClient client) {
    this.client = client;
    this.counter = Counter.of(client.client(), NAME);
  }

  @Override
  public void step() {
    Stream.generate(this::increment).limit(AT_ONCE).toList().forEach(CompletableFuture::join);
    // The other checks need writes that are recorded.
    client.invoke(
        Request.of(new Step.Write("counter/" + client.name(), client.name() + "." + steps++, 0)));
  }

  private CompletableFuture<?> increment() {
    HistoryRecorder recorder = client.recorder();
    long begin = recorder.now();
    return counter
        .increment()
        .toCompletableFuture()
        .orTimeout(WAIT_SECONDS_MAX, TimeUnit.SECONDS)
        .handle((value, failure) -> {
          OperationOutcome outcome =
              failure == null ? OperationOutcome.DONE : RecordingClient.outcome(failure);
          recorder.record(
              new Fact.Increment(
                  new Span(begin, recorder.now()),
                  client.name(),
                  outcome,
                  failure == null ? value : 0));
          return outcome;
        });
  }
}
