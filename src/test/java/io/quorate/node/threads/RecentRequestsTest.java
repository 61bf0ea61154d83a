package io.quorate.node.threads;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentRequestsTest {
  private long requests = 7;
  private long nanos = Long.MAX_VALUE - 1;
  private final RecentRequests recent = new RecentRequests(() -> requests, () -> nanos);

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
}
