package io.quorate.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointPaceTest {
  private static final long MEMTABLE_BYTES = 24_000_000;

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
    CheckpointPace pace = new CheckpointPace(0, MEMTABLE_BYTES, () -> random);
    pace.began(begin);
    pace.written(begin + TimeUnit.MILLISECONDS.toNanos(took));
    pace.applied(begin + TimeUnit.MILLISECONDS.toNanos(due) - 1);
    assertThat(pace.isDue(begin + TimeUnit.MILLISECONDS.toNanos(due) - 1, rows, bytes, 0))
        .isFalse();
    assertThat(pace.isDue(begin + TimeUnit.MILLISECONDS.toNanos(due), rows, bytes, 0)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "small rows wait, 20000, 9000000, 5000000, 0, 60000",
    "not as long on each member, 20000, 4000000, 5000000, 0.5, 45000",
    "until they outweigh the keys, 20000, 10000000, 5000000, 0, 10000",
    "or nearly fill the memtable, 40000, 18000000, 40000000, 0.5, 10000",
    "large rows do not wait, 900, 4000000, 5000000, 0, 1000",
    "nor do any for a large table, 900, 1100000, 49000000, 0, 1000"
  })
  void waitsWhileThatSavesPages(
      String claim, int rows, long bytes, long keyTableBytes, double random, long dueMillis) {
    CheckpointPace pace = new CheckpointPace(0, MEMTABLE_BYTES, () -> random);
    pace.began(0);
    long due = TimeUnit.MILLISECONDS.toNanos(dueMillis);
    pace.applied(due - 1);
    assertThat(pace.isDue(due - 1, rows, bytes, keyTableBytes)).as(claim).isFalse();
    assertThat(pace.isDue(due, rows, bytes, keyTableBytes)).as(claim).isTrue();
  }

  @Test
  void isDueOnceWritesPause() {
    CheckpointPace pace = new CheckpointPace(0, MEMTABLE_BYTES, () -> 0);
    pace.applied(TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(pace.isDue(TimeUnit.MILLISECONDS.toNanos(349), 1, 100, 1_000_000)).isFalse();
    assertThat(pace.isDue(TimeUnit.MILLISECONDS.toNanos(350), 1, 100, 1_000_000)).isTrue();
  }
}
