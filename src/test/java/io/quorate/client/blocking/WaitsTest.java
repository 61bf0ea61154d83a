package io.quorate.client.blocking;

import static io.quorate.client.blocking.BlockingClient.await;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.client.ClientException;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests {@link BlockingClient#await} with stages of any origin. */
class WaitsTest {
  @Test
  void unwrapsTheFailureOfADependentStageAndLeavesItUnchanged() {
    ClientException shared = new ClientException.Ambiguous("lost");
    StackTraceElement[] stack = shared.getStackTrace();
    Throwable thrown = catchThrowable(() -> await(failedFuture(shared).thenApply(any -> any)));
    assertThat(thrown).isInstanceOf(ClientException.Ambiguous.class).hasMessage("lost");
    thrown.addSuppressed(new IOException());
    assertThat(shared.getStackTrace()).isEqualTo(stack);
    assertThat(shared).hasNoSuppressedExceptions();
  }

  @Test
  void notesABoundedNumberOfCallersInOtherExceptions() {
    RuntimeException shared = new IllegalArgumentException();
    for (int i = 0; i <= Waits.CALLERS_MAX; i++) {
      assertThatThrownBy(() -> await(failedFuture(shared))).isSameAs(shared);
    }
    assertThat(shared.getSuppressed()).hasSize(Waits.CALLERS_MAX);
    assertThat(shared.getSuppressed()[0]).hasStackTraceContaining("notesABoundedNumber");
  }

  @Test
  void wrapsOnlyCheckedExceptions() {
    IOException checked = new IOException();
    Error error = new StackOverflowError();
    assertThatThrownBy(() -> await(failedFuture(checked)))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isSameAs(checked);
    assertThatThrownBy(() -> await(failedFuture(error))).isSameAs(error);
  }

  @Test
  void interruptedThreadCancelsAPendingStageAndGetsACompletedOne() {
    CompletableFuture<String> pending = new CompletableFuture<>();
    Thread.currentThread().interrupt();
    Throwable thrown = catchThrowable(() -> await(pending));
    String result = await(CompletableFuture.completedStage("held"));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).isInstanceOf(ClientException.Interrupted.class);
    assertThat(pending).isCancelled();
    assertThat(result).isEqualTo("held");
  }

  @Test
  void returnsAResultThatOvertakesTheInterrupt() {
    CompletableFuture<String> racing =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterruptIfRunning) {
            complete("held");
            return super.cancel(mayInterruptIfRunning);
          }
        };
    CompletableFuture<String> seen = new CompletableFuture<>();
    Waiter.start(() -> seen.complete(await(racing) + " " + Thread.interrupted()))
        .thread()
        .interrupt();
    assertThat(Stages.get(seen)).isEqualTo("held true");
  }
}
