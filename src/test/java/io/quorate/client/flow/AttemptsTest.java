package io.quorate.client.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientException;
import io.quorate.testkit.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class AttemptsTest {
  private final CompletableFuture<String> result = new CompletableFuture<>();
  private final List<CompletableFuture<String>> made = new CopyOnWriteArrayList<>();
  private final List<String> discarded = new CopyOnWriteArrayList<>();

  private Attempts<String> start() {
    return Attempts.start(
        result,
        () -> {
          var next = new CompletableFuture<String>();
          made.add(next);
          return next;
        },
        Attempts::isUnanswered,
        discarded::add);
  }

  @Test
  void aTimeoutNamesTheLastFailureAndCancelsTheRetry() {
    Attempts<String> attempts = start();
    var outage = new ClientException.Unavailable("no member");
    made.get(0).completeExceptionally(outage);
    await().until(() -> made.size() == 2);
    result.completeExceptionally(attempts.explain(new TimeoutException()));
    assertThat(Stages.failure(result)).hasCause(outage);
    await().until(made.get(1)::isCancelled);
  }

  @Test
  void anyOtherFailureEndsTheOperation() {
    start();
    made.get(0).completeExceptionally(new ClientException.Closed());
    assertThat(result).isCompletedExceptionally();
  }

  @Test
  void discardsAValueThatComesTooLate() {
    result.cancel(false);
    Attempts.start(
        result, () -> CompletableFuture.completedFuture("lock"), failure -> false, discarded::add);
    assertThat(discarded).containsExactly("lock");
  }
}
