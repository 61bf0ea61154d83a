package io.quorate.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LongCallTest {
  private static final Duration INTERVAL = Duration.ofMillis(1);

  private final CompletableFuture<String> call = new CompletableFuture<>();
  private int probes;

  /** Only every tenth probe succeeds. */
  private CompletionStage<?> probe() {
    if (++probes == 200) {
      call.complete("hash");
    }
    return probes % 10 == 0
        ? CompletableFuture.completedFuture(true)
        : CompletableFuture.failedFuture(new IllegalStateException());
  }

  @Test
  void waitsAsLongAsTheClusterResponds() throws Exception {
    assertThat(LongCall.await(call, this::probe, INTERVAL)).isEqualTo("hash");
  }

  @Test
  void cancelsTheCallOnceTheClusterIsSilent() {
    assertThatThrownBy(() -> LongCall.await(call, CompletableFuture::new, INTERVAL))
        .isInstanceOf(TimeoutException.class);
    assertThat(call).isCancelled();
  }
}
