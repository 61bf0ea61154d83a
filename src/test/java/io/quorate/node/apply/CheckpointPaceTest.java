package io.quorate.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointPaceTest {
  @ParameterizedTest
  @CsvSource({
    "10, 300, 2000000, 0, 1000",
    "10, 300, 2000000, 0.5, 750",
    "10, 300, 800000, 0, 10000",
    "10, 300, 800000, 0.5, 750",
    "200, 300, 2000000, 0.5, 4000",
    "900, 300, 2000000, 0, 10000",
    "10, 3, 1000, 0, 10000",
    "10, 20000, 2000000, 0, 10000"
  })
  void isEarlyOnlyAfterAQuickCheckpointAndUnderALightLoad(
      long took, int rows, long bytes, double random, long due) {
    long begin = Long.MAX_VALUE - 5;
    CheckpointPace pace = new CheckpointPace(0, () -> random);
    pace.began(begin);
    pace.written(begin + TimeUnit.MILLISECONDS.toNanos(took));
    pace.applied(begin + TimeUnit.MILLISECONDS.toNanos(due) - 1);
    assertThat(pace.isDue(begin + TimeUnit.MILLISECONDS.toNanos(due) - 1, rows, bytes)).isFalse();
    assertThat(pace.isDue(begin + TimeUnit.MILLISECONDS.toNanos(due), rows, bytes)).isTrue();
  }

  @Test
  void isDueOnceWritesPause() {
    CheckpointPace pace = new CheckpointPace(0, () -> 0);
    pace.applied(TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(pace.isDue(TimeUnit.MILLISECONDS.toNanos(349), 1, 100)).isFalse();
    assertThat(pace.isDue(TimeUnit.MILLISECONDS.toNanos(350), 1, 100)).isTrue();
  }
}
