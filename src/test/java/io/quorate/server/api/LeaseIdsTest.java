package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.MigrationLease;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseIdsTest {
  private static final long MEMBER = 0x8e9e05c52164e94dL;
  private static final long MILLIS = 0x01a2_3456_789aL;

  @Test
  void haveTheLayoutOfEtcds() {
    assertThat(new LeaseIds(MEMBER, MILLIS).next(0)).isEqualTo(0x694d_a234_5678_9a01L);
  }

  @Test
  void riseAlsoAcrossARestart() {
    LeaseIds before = new LeaseIds(MEMBER, MILLIS);
    LeaseIds after = new LeaseIds(MEMBER, MILLIS + 4);
    LongStream ids =
        LongStream.concat(
            LongStream.generate(() -> before.next(0)).limit(1_000), LongStream.of(after.next(0)));

    assertThat(ids).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void leaveOutThoseWithAMeaning() {
    LeaseIds nearMigration = new LeaseIds(MigrationLease.ID >> 48, MigrationLease.ID >> 8);
    LeaseIds nearZero = new LeaseIds(0, (1L << 40) - 1);

    assertThat(LongStream.generate(() -> nearMigration.next(0)).limit(256))
        .contains(MigrationLease.ID + 1)
        .doesNotContain(MigrationLease.ID);
    assertThat(LongStream.generate(() -> nearZero.next(0)).limit(256)).endsWith(1L);
  }
}
