package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChainTest {
  private static final Instant NOON = Instant.parse("2026-12-24T12:00:00Z");
  private static final long CLUSTER = 7;

  @TempDir Path temp;

  private static Instant minute(int minute) {
    return NOON.plusSeconds(60L * minute);
  }

  private static BackupPart changes(BackupPart base, long after, long revision, int minute) {
    return new BackupPart(base.cluster(), base.baseTime(), after, revision, minute(minute));
  }

  /** A search that needs only the names. */
  private PointSearch search(List<Chain> chains) throws IOException {
    BackupFiles files = new BackupFiles(new MemoryTarget(), Optional.empty());
    try (ScratchFolder unused = new ScratchFolder(temp)) {
      return new PointSearch(files, files.listing(), chains, false, unused);
    }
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
    assertThat(chains.get(0).contains(30)).isTrue();
    assertThat(chains.get(0).contains(9)).isFalse();
    assertThat(chains.get(0).contains(31)).isFalse();
    assertThat(search(chains).atRevision(20).changes()).containsExactly(first);
    assertThat(search(chains).atRevision(21).changes()).containsExactly(first, second);
    assertThatThrownBy(() -> RestorePoint.endOf(chains.get(0)))
        .hasMessageStartingWith("a part before " + afterGap.name() + " is missing; --backup ");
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
  void aNamedChainStaysTheSameWhenPartsAreAdded() {
    BackupPart base = BackupPart.base(CLUSTER, 10, minute(0));
    List<BackupPart> parts =
        List.of(
            base,
            changes(base, 10, 10, 1),
            changes(base, 10, 20, 2),
            changes(base, 20, 20, 3),
            changes(base, 20, 20, 4),
            changes(base, 20, 30, 5),
            BackupPart.base(CLUSTER, 30, minute(6)));
    for (int last = 0; last < parts.size(); last++) {
      assertThat(Chain.endingWith(parts.get(last), parts))
          .isEqualTo(Chain.newest(Chain.of(parts.subList(0, last + 1)), CLUSTER));
    }
    assertThat(Chain.endingWith(parts.get(5), List.of(base, parts.get(5)))).isEmpty();
  }

  @Test
  void doesNotPassOverAMissingBase() {
    BackupPart old = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart orphan = changes(BackupPart.base(CLUSTER, 5, minute(60)), 5, 6, 61);
    List<BackupPart> parts = List.of(old, orphan);
    assertThat(Chain.of(parts).get(0).beyond()).contains(orphan);
    assertThat(new Retention(1, Duration.ZERO).expired(parts, CLUSTER, minute(62))).isEmpty();
    assertThat(Chain.of(List.of(old, orphan, BackupPart.base(CLUSTER, 7, minute(62)))))
        .extracting(Chain::beyond)
        .containsExactly(Optional.of(orphan), Optional.empty());
  }

  @Test
  void aLostHistoryDoesNotStandInForAMissingPart() {
    BackupPart lost = BackupPart.base(CLUSTER, 1, minute(0));
    BackupPart base = BackupPart.base(CLUSTER, 2, minute(60));
    List<Chain> chains =
        Chain.of(List.of(lost, changes(lost, 1, 13, 1), base, changes(base, 3, 4, 62)));
    assertThatThrownBy(() -> search(chains).atRevision(4)).hasMessageContaining("lost writes");
    assertThatThrownBy(() -> search(chains.subList(1, 2)).atRevision(4))
        .hasMessageContaining("is missing");
  }

  @Test
  void continuesOnlyTheNewestChainOfTheCluster() {
    BackupPart old = BackupPart.base(CLUSTER, 10, minute(0));
    BackupPart base = BackupPart.base(CLUSTER, 50, minute(60));
    BackupPart other = BackupPart.base(CLUSTER + 1, 5, minute(61));
    List<Chain> chains = Chain.of(List.of(old, base, changes(base, 50, 60, 61), other));
    assertThat(Chain.newest(chains, CLUSTER).map(Chain::base)).contains(base);
    assertThat(Chain.newest(chains, CLUSTER + 2)).isEmpty();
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

    // The first chain of the day stays.
    assertThat(new Retention(3, Duration.ZERO).expired(parts, CLUSTER, now))
        .containsExactly(orphan, bases.get(1), parts.get(1));
    assertThat(new Retention(1, Duration.ZERO).expired(parts, CLUSTER, now))
        .hasSize(1 + 2 * 4)
        .doesNotContain(bases.get(4), parts.get(4), foreign);
    // Two hours and the longest pause before the last backup, the base of 14:00 was the last one.
    assertThat(new Retention(1, Duration.ofHours(2)).expired(parts, CLUSTER, now))
        .containsExactly(orphan, bases.get(0), parts.get(0), bases.get(1), parts.get(1));
  }
}
