package io.quorate.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import org.junit.jupiter.api.Test;

class TimeBucketsTest {
  private static void add(TimeBuckets buckets, long second) {
    Request request = Request.of(new Step.Read("k"));
    buckets.add(SampleRun.done("a-0", second * SampleRun.SECOND, 1, request, 1));
  }

  @Test
  void bucketsOfAShortRunAreOneSecondWide() {
    TimeBuckets buckets = new TimeBuckets();
    add(buckets, 0);
    add(buckets, 2);
    add(buckets, 2);
    assertThat(buckets.widthNanos()).isEqualTo(SampleRun.SECOND);
    assertThat(buckets.statistics())
        .extracting(each -> each.count(OperationOutcome.DONE))
        .containsExactly(1L, 0L, 2L);
  }

  @Test
  void mergesBucketsWithoutLosingOperations() {
    TimeBuckets buckets = new TimeBuckets();
    for (int second = 0; second < 3600; second++) {
      add(buckets, second);
      assertThat(buckets.statistics().size()).isLessThanOrEqualTo(TimeBuckets.BUCKETS_MAX);
    }
    assertThat(buckets.widthNanos()).isEqualTo(8 * SampleRun.SECOND);
    assertThat(buckets.statistics())
        .hasSize(450)
        .allSatisfy(each -> assertThat(each.count(OperationOutcome.DONE)).isEqualTo(8))
        .allSatisfy(each -> assertThat(each.latencies().getTotalCount()).isEqualTo(8));
  }

  @Test
  void acceptsAMuchLaterOperation() {
    TimeBuckets buckets = new TimeBuckets();
    add(buckets, 599);
    add(buckets, 100_000_000);
    assertThat(buckets.statistics().size()).isLessThanOrEqualTo(TimeBuckets.BUCKETS_MAX);
    assertThat(buckets.statistics().get(0).all()).isEqualTo(1);
  }
}
