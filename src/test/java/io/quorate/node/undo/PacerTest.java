package io.quorate.node.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PacerTest implements Clock {
  private long nanos;
  private long requests;
  private Duration parked = Duration.ZERO;

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void park(Duration duration) {
    parked = parked.plus(duration);
  }

  private void workForAMinute(Pacer pacer) {
    for (int millis = 0; millis < 60_000; millis++) {
      nanos += 1_000_000;
      pacer.pauseIfDue();
    }
  }

  @Test
  void pausesOnlyBesideRequestsAndForABoundedTime() {
    Pacer pacer = new Pacer(this, () -> requests);
    pacer.beginCompaction();
    workForAMinute(pacer);
    assertThat(parked).isZero();
    requests++;
    workForAMinute(pacer);
    assertThat(parked).isCloseTo(Pacer.PAUSED_MAX, Duration.ofMillis(10));
  }
}
