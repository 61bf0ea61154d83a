package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ChainTest {
  private static final Instant NOON = Instant.parse("2026-12-24T12:00:00Z");
  private static final long CLUSTER = 7;

  private static Instant minute(int minute) {
    return NOON.plusSeconds(60L * minute);
  }

  private static BackupPart changes(BackupPart base, long after, long revision, int minute) {
    return new BackupPart(base.cluster(), base.baseTime(), after, revision, minute(minute));
  }

  @Test
  void endsAtTheFirstGap() throws Exception {
    BackupPart base = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart first = changes(base, 10, 20, 1);
    BackupPart second = changes(base, 20, 30, 2);
    BackupPart afterGap = changes(base, 31, 40, 3);
    List<Chain> chains = Chain.of(List.of(afterGap, second, base, first));
    assertThat(chains)
        .containsExactly(new Chain(base, List.of(first, second), Optional.of(afterGap)));
    assertThat(Chain.of(List.of(first, second))).isEmpty();
  }

  /** As two processes leave them that make backups at the same time. */
  @Test
  void takesTheWayThatLeadsFurthest() {
    BackupPart base = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart shorter = changes(base, 10, 20, 1);
    BackupPart longer = changes(base, 10, 22, 1);
    BackupPart next = changes(base, 20, 30, 2);
    BackupPart idle = changes(base, 30, 30, 3);
    Chain chain = Chain.of(List.of(base, shorter, longer, next, idle)).get(0);
    assertThat(chain.revision()).isEqualTo(30);
    assertThat(chain.last()).isEqualTo(idle);
    assertThat(chain.changes()).containsExactly(shorter, next, idle);
    assertThat(chain.gap()).isEmpty();
  }

  @Test
  void doesNotPassOverAMissingBase() {
    BackupPart old = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart orphan = changes(BackupPart.base(CLUSTER, 5, minute(60)), 5, 6, 61);
    List<BackupPart> parts = List.of(old, orphan);
    assertThat(Chain.of(parts).get(0).beyond()).contains(orphan);
    assertThat(new Retention(1, Duration.ZERO).expired(parts, minute(62))).isEmpty();
    assertThat(Chain.of(List.of(old, orphan, BackupPart.base(CLUSTER, 7, minute(62)))))
        .extracting(Chain::beyond)
        .containsExactly(Optional.of(orphan), Optional.empty());
  }

  @Test
  void keepsByNumberAndByAge() {
    List<BackupPart> bases = new ArrayList<>();
    List<BackupPart> parts = new ArrayList<>();
    for (int hour = 0; hour < 5; hour++) {
      BackupPart base = BackupPart.base(CLUSTER, 10 * hour + 1, minute(60 * hour));
      bases.add(base);
      parts.add(changes(base, 10 * hour + 1, 10 * hour + 5, 60 * hour + 30));
    }
    parts.addAll(bases);
    BackupPart orphan = changes(BackupPart.base(CLUSTER, 1, minute(-60)), 1, 2, -30);
    parts.add(orphan);
    Instant now = minute(4 * 60 + 45);

    // The first chain of the day stays.
    assertThat(new Retention(3, Duration.ZERO).expired(parts, now))
        .containsExactly(orphan, bases.get(1), parts.get(1));
    assertThat(new Retention(1, Duration.ZERO).expired(parts, now))
        .hasSize(1 + 2 * 4)
        .doesNotContain(bases.get(4), parts.get(4));
    // Two hours and the longest pause before the last backup, the base of 14:00 was the last one.
    assertThat(new Retention(1, Duration.ofHours(2)).expired(parts, now))
        .containsExactly(orphan, bases.get(0), parts.get(0), bases.get(1), parts.get(1));
  }
}
