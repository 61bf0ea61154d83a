package io.quorate.node.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestPressureTest {
  private long requests = 1_000;
  private long nanos = -5;
  private boolean isIdle;
  private final RequestPressure pressure =
      new RequestPressure(() -> requests, () -> nanos, () -> isIdle);

  private boolean afterSixSecondsWith(int more) {
    requests += more;
    nanos += Duration.ofSeconds(6).toNanos();
    return pressure.getAsBoolean();
  }

  @Test
  void needsManyRecentRequestsAndBusyProcessors() {
    assertThat(afterSixSecondsWith(30)).isFalse();
    assertThat(afterSixSecondsWith(500)).isTrue();
    assertThat(afterSixSecondsWith(0)).as("stalled").isTrue();
    assertThat(afterSixSecondsWith(0)).isFalse();
    isIdle = true;
    assertThat(afterSixSecondsWith(500)).isFalse();
  }
}
