package io.quorate.server.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GrowthTest {
  private static final int SAMPLES = 360;
  private static final long TOLERANCE = 50;

  private static boolean grows(LongUnaryOperator series) {
    return Growth.of(LongStream.range(0, SAMPLES).map(series).boxed().toList())
        .keepsGrowing(TOLERANCE);
  }

  private static long warmUp(long time) {
    return Math.round(10_000 * (1 - Math.exp(-time / 40.0)));
  }

  @Test
  void toleratesAWarmUp() {
    assertThat(grows(GrowthTest::warmUp)).isFalse();
  }

  @Test
  void toleratesATableThatFillsForHalfOfTheRun() {
    assertThat(grows(time -> 100 * Math.min(time, SAMPLES / 2))).isFalse();
  }

  @Test
  void toleratesOneStepAtAnyTime() {
    assertThat(LongStream.range(0, SAMPLES))
        .noneMatch(step -> grows(time -> time < step ? 0 : 10_000));
  }

  @Test
  void toleratesSawteethOfUpToAQuarterOfTheRun() {
    assertThat(LongStream.rangeClosed(2, SAMPLES / 4))
        .noneMatch(period -> grows(time -> time % period * 1_000));
  }

  @Test
  void toleratesADriftWithinTheTolerance() {
    assertThat(grows(time -> time / 2)).isFalse();
  }

  @Test
  void findsASlowLeakBeneathSawteethAndPeaks() {
    assertThat(grows(time -> time + time % 7 * 40 + (time % 20 == 0 ? 10_000 : 0))).isTrue();
  }

  @Test
  void findsASlowLeakAfterAWarmUp() {
    assertThat(grows(time -> time + warmUp(time))).isTrue();
    assertThat(grows(time -> time < 60 ? 10_000 : time)).isTrue();
  }

  @Test
  void findsALeakAtRareEvents() {
    assertThat(grows(time -> time / 80 * 60)).isTrue();
  }

  @Test
  void refusesTooFewSamples() {
    assertThatThrownBy(() -> Growth.of(List.of(1L, 2L, 3L, 4L))).hasMessage("too few samples: 4");
  }
}
