package io.quorate.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class InternalErrorsTest {
  @Test
  void countsEveryErrorAndLogsOneInEachInterval() {
    InternalErrors errors = new InternalErrors();
    long interval = InternalErrors.LOG_INTERVAL_MIN.toNanos();
    assertThat(
            LongStream.of(0, 1, interval - 1, interval, interval + 1)
                .mapToObj(now -> errors.add("client:1", new AssertionError("of the test"), now)))
        .containsExactly(true, false, false, true, false);
    assertThat(errors.count()).isEqualTo(5);
  }
}
