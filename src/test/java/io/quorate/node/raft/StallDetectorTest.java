package io.quorate.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private static final long LIMIT_NANOS = 10;

  /** The time of the first tick that finds a stall, after progress at time 0. */
  private static long stallsAt(boolean paused) {
    StallDetector stalls = new StallDetector(LIMIT_NANOS, 0);
    stalls.applying(0);
    stalls.applied(false, paused, 0);
    return LongStream.range(1, 1_000)
        .filter(now -> Objects.nonNull(stalls.tick(now)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aStepOfALargeEntryMayTakeLongerThanAnElectionTimeout() {
    assertThat(stallsAt(false)).isEqualTo(LIMIT_NANOS + 1);
    assertThat(stallsAt(true)).isGreaterThan(10 * LIMIT_NANOS);
  }
}
