package io.quorate.node.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecentRequestsTest {
  private long requests = 7;
  private long nanos = Long.MAX_VALUE - 1;
  private final RecentRequests recent = new RecentRequests(() -> requests, 0, () -> nanos);

  @Test
  void ignoresRequestsFromBeforeTheWork() {
    assertThat(recent.getAsBoolean()).isFalse();
  }

  @Test
  void remembersARequestUntilTheMemberHasBeenQuiet() {
    requests++;
    assertThat(recent.getAsBoolean()).isTrue();
    nanos += RecentRequests.QUIET.toNanos() - 1;
    assertThat(recent.getAsBoolean()).isTrue();
    nanos++;
    assertThat(recent.getAsBoolean()).isFalse();
  }

  @Test
  void ignoresRequestsUpToTheGivenRate() {
    RecentRequests many = new RecentRequests(() -> requests, 5, () -> nanos);
    requests += 30;
    nanos += Duration.ofSeconds(6).toNanos();
    assertThat(many.getAsBoolean()).isFalse();
    requests += 31;
    nanos += Duration.ofSeconds(6).toNanos();
    assertThat(many.getAsBoolean()).isTrue();
  }
}
