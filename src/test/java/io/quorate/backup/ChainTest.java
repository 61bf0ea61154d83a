package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
  void endsAtTheFirstGap() {
    BackupPart base = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart first = changes(base, 10, 20, 1);
    BackupPart second = changes(base, 20, 30, 2);
    BackupPart afterGap = changes(base, 31, 40, 3);
    List<Chain> chains = Chain.of(List.of(afterGap, second, base, first));
    assertThat(chains).containsExactly(new Chain(base, List.of(first, second)));
    assertThat(chains.get(0).contains(30)).isTrue();
    assertThat(chains.get(0).contains(9)).isFalse();
    assertThat(chains.get(0).contains(31)).isFalse();
    assertThat(chains.get(0).changesTo(20)).containsExactly(first);
    assertThat(chains.get(0).changesTo(21)).containsExactly(first, second);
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
    assertThat(chain.changes()).startsWith(longer);
  }

  @Test
  void continuesOnlyTheNewestChainOfTheSameHistory() {
    BackupPart old = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart base = BackupPart.base(CLUSTER, 50, minute(60));
    BackupPart other = BackupPart.base(CLUSTER + 1, 5, minute(61));
    List<Chain> chains = Chain.of(List.of(old, base, changes(base, 50, 60, 61), other));
    assertThat(Chain.toContinue(chains, CLUSTER, 60).map(Chain::base)).contains(base);
    assertThat(Chain.toContinue(chains, CLUSTER, 59)).isEmpty();
    assertThat(Chain.toContinue(chains, CLUSTER + 2, 60)).isEmpty();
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
    BackupPart foreign = BackupPart.base(CLUSTER + 1, 1, minute(-1000));
    BackupPart orphan = changes(BackupPart.base(CLUSTER, 1, minute(-60)), 1, 2, -30);
    parts.add(foreign);
    parts.add(orphan);
    Instant now = minute(4 * 60 + 45);

    assertThat(new Retention(4, Duration.ZERO).obsolete(parts, CLUSTER, now))
        .containsExactly(orphan, bases.get(0), parts.get(0));
    assertThat(new Retention(1, Duration.ZERO).obsolete(parts, CLUSTER, now))
        .hasSize(1 + 2 * 4)
        .doesNotContain(bases.get(4), parts.get(4), foreign);
    // At 14:45 the base of 14:00 was the last one.
    assertThat(new Retention(1, Duration.ofHours(2)).obsolete(parts, CLUSTER, now))
        .containsExactly(orphan, bases.get(0), parts.get(0), bases.get(1), parts.get(1));
  }

  @Test
  void keepsAChainWhoseWritesTheClusterHasLost() {
    BackupPart full = BackupPart.base(CLUSTER, 100, minute(0));
    BackupPart empty = BackupPart.base(CLUSTER, 1, minute(1));
    List<BackupPart> parts = List.of(full, empty, BackupPart.base(CLUSTER, 2, minute(2)));
    assertThat(new Retention(1, Duration.ZERO).obsolete(parts, CLUSTER, minute(3)))
        .containsExactly(empty);
  }
}
