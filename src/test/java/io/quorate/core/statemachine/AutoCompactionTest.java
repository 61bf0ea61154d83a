package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Runs in simulated time, with one poll per interval and one new revision per minute, from revision
 * 1 on.
 */
class AutoCompactionTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
  private static final long START = Long.MAX_VALUE - 90 * MINUTE;

  private long now = START;
  private boolean leads = true;

  /** The poll at {@code minute} returned a compaction at {@code revision}. */
  private record Proposed(long minute, long revision) {}

  private static AutoCompaction.Policy periodic(long minutes) {
    return new AutoCompaction.Policy(AutoCompaction.Mode.PERIODIC, minutes * MINUTE);
  }

  private static AutoCompaction.Policy revisions(long kept) {
    return new AutoCompaction.Policy(AutoCompaction.Mode.REVISION, kept);
  }

  private long minute() {
    return (now - START) / MINUTE;
  }

  private long revision() {
    return 1 + minute();
  }

  private List<Proposed> run(AutoCompaction compaction, long minutes) {
    List<Proposed> proposed = new ArrayList<>();
    for (long end = minute() + minutes; minute() < end; ) {
      now += compaction.pollIntervalNanos();
      long due = compaction.poll(now, revision(), leads);
      if (due != AutoCompaction.NOTHING) {
        proposed.add(new Proposed(minute(), due));
        compaction.done(due, now);
      }
    }
    return proposed;
  }

  @Test
  void compactsAfterOneRetentionAndThenEachHour() {
    AutoCompaction compaction = new AutoCompaction(periodic(120), now, revision());
    assertThat(compaction.pollIntervalNanos()).isEqualTo(6 * MINUTE);
    // At 180 min the oldest of the 21 polls remembered is that at 54 min.
    assertThat(run(compaction, 240))
        .containsExactly(new Proposed(120, 1), new Proposed(180, 55), new Proposed(240, 115));
  }

  @Test
  void pollsTenTimesAnIntervalThatIsShorterThanAnHour() {
    AutoCompaction compaction = new AutoCompaction(periodic(10), now, revision());
    assertThat(compaction.pollIntervalNanos()).isEqualTo(MINUTE);
    assertThat(run(compaction, 30))
        .containsExactly(new Proposed(10, 1), new Proposed(20, 10), new Proposed(30, 20));
  }

  @Test
  void roundsUpAPollIntervalThatIsTooFineForTimers() {
    AutoCompaction.Policy policy = new AutoCompaction.Policy(AutoCompaction.Mode.PERIODIC, 5);
    assertThat(new AutoCompaction(policy, now, 1).pollIntervalNanos())
        .isEqualTo(TimeUnit.MILLISECONDS.toNanos(10));
  }

  @Test
  void retriesAFailedCompactionAtTheNextPoll() {
    AutoCompaction compaction = new AutoCompaction(periodic(10), now, revision());
    run(compaction, 9);
    now += MINUTE;
    assertThat(compaction.poll(now, 11, true)).isEqualTo(1);
    now += MINUTE;
    assertThat(compaction.poll(now, 12, true)).isEqualTo(1);
    now += MINUTE;
    assertThat(compaction.poll(now, 13, true)).as("the window has moved on").isEqualTo(2);
  }

  @Test
  void followersPollButDoNotCompact() {
    AutoCompaction compaction = new AutoCompaction(periodic(10), now, revision());
    leads = false;
    assertThat(run(compaction, 60)).isEmpty();
    leads = true;
    assertThat(run(compaction, 1)).containsExactly(new Proposed(61, 51));
  }

  @Test
  void doesNotCompactTwiceAtOneRevision() {
    AutoCompaction compaction = new AutoCompaction(periodic(10), now, 7);
    int proposed = 0;
    for (int i = 0; i < 100; i++) {
      now += compaction.pollIntervalNanos();
      long due = compaction.poll(now, 7, true);
      if (due != AutoCompaction.NOTHING) {
        assertThat(due).isEqualTo(7);
        proposed++;
        compaction.done(due, now);
      }
    }
    assertThat(proposed).isEqualTo(1);
  }

  @Test
  void keepsTheLastRevisions() {
    AutoCompaction compaction = new AutoCompaction(revisions(12), now, revision());
    assertThat(compaction.pollIntervalNanos()).isEqualTo(5 * MINUTE);
    assertThat(run(compaction, 25))
        .containsExactly(new Proposed(15, 4), new Proposed(20, 9), new Proposed(25, 14));
    assertThat(compaction.poll(now, revision(), true))
        .as("nothing was written since")
        .isEqualTo(AutoCompaction.NOTHING);
  }

  @Test
  void neverAsksBelowTheFirstRevision() {
    AutoCompaction compaction = new AutoCompaction(revisions(1000), now, revision());
    assertThat(run(compaction, 900)).isEmpty();
  }

  @Test
  void refusesToRunSwitchedOff() {
    assertThatThrownBy(() -> new AutoCompaction(AutoCompaction.Policy.OFF, now, 1))
        .hasMessageContaining("without a retention");
  }
}
