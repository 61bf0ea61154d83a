package io.quorate.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompactionPacerTest {
  private static final long NO_QUOTA = -1;

  private long nanos;
  private long requests;
  private long storeBytes = 600;
  private boolean isAwaited;

  private CompactionPacer begun(long quotaBytes) {
    CompactionPacer pacer =
        new CompactionPacer(
            () -> nanos, () -> requests, () -> storeBytes, quotaBytes, () -> isAwaited);
    pacer.begin();
    assertThat(pacer.isPaced()).as("without requests").isFalse();
    requests++;
    return pacer;
  }

  @Test
  void pacesForABoundedTime() {
    CompactionPacer pacer = begun(NO_QUOTA);
    nanos += CompactionPacer.PACED_MAX.toNanos() - 1;
    assertThat(pacer.isPaced()).isTrue();
    nanos++;
    assertThat(pacer.isPaced()).isFalse();
  }

  @Test
  void delaysNeitherACallNorTheNextCompaction() {
    CompactionPacer pacer = begun(NO_QUOTA);
    isAwaited = true;
    assertThat(pacer.isPaced()).isFalse();
    isAwaited = false;
    assertThat(pacer.isPaced()).isTrue();
    pacer.overtaken();
    assertThat(pacer.isPaced()).isFalse();
  }

  @Test
  void boundsTheGrowthOfTheStore() {
    CompactionPacer pacer = begun(NO_QUOTA);
    storeBytes += CompactionPacer.GROWTH_BYTES_MAX - 1;
    assertThat(pacer.isPaced()).isTrue();
    storeBytes++;
    assertThat(pacer.isPaced()).isFalse();
  }

  @Test
  void usesAtMostAQuarterOfTheFreeQuota() {
    CompactionPacer pacer = begun(1000);
    storeBytes = 699;
    assertThat(pacer.isPaced()).isTrue();
    storeBytes = 700;
    assertThat(pacer.isPaced()).isFalse();
    assertThat(begun(700).isPaced()).isFalse();
  }
}
