package io.quorate.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whole Raft groups with network and disk faults, from seeds. Each run checks the properties of
 * figure 3 of the Raft paper after every step, and that the group makes progress once all faults
 * have ended. {@code -DraftSeeds=n} runs that many of each row, {@code -DraftSeed=s} only one.
 */
class RaftSafetyTest {
  private static final int SEEDS = Integer.getInteger("raftSeeds", 100);

  @ParameterizedTest
  @CsvSource({"3,true,false", "5,true,false", "3,false,true", "5,true,true", "4,true,true"})
  void keepsSafetyPropertiesOfFigure3(int members, boolean preVote, boolean reconfigures) {
    Long only = Long.getLong("raftSeed");
    RandomCluster.FaultCounts seen = new RandomCluster.FaultCounts();
    for (long seed = 1; seed <= SEEDS; seed++) {
      long chosen = only != null ? only : seed;
      try {
        new RandomCluster(chosen, members, preVote, reconfigures, seen).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed " + chosen + " of " + members + " members: " + e.getMessage(), e);
      }
      if (only != null) {
        return;
      }
    }
    assertThat(seen.never(reconfigures)).as("faults that never took effect").isEmpty();
  }

  @Test
  void aSoleVoterSurvivesCrashes() {
    RandomCluster.FaultCounts seen = new RandomCluster.FaultCounts();
    for (long seed = 1; seed <= SEEDS; seed++) {
      new RandomCluster(seed, 1, true, false, seen).run();
    }
  }
}
