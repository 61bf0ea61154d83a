package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates clusters with each workload. {@code -Dsim.seed=S} repeats the run of one seed, {@code
 * -Dsim.seeds=N} runs N seeds for each row, and {@code -Dsim.only=API:3} selects a row. The short
 * run has the same seeds in every build, the long one new ones; a failure names its seed.
 */
class SimulationTest {

  /** Runs go on while too many faults have not occurred, but no longer than this. */
  private static final int RUNS_MAX = 300;

  /** The short run may miss this share of the faults, since the rarest take dozens of runs. */
  private static final double RARE_SHARE = 0.1;

  /** The faults that one member alone can have; nobody else could elect, repair or replace it. */
  private static final Set<SimFault> OF_ONE_MEMBER =
      EnumSet.of(
          SimFault.CRASH,
          SimFault.LOST_WRITE,
          SimFault.TORN_WRITE,
          SimFault.CUT_START,
          SimFault.UNFINISHED_COMPACTION,
          SimFault.SOLE_READ,
          SimFault.WATCH_RECONNECT,
          SimFault.WATCH_COMPACTED);

  /** What occurs only with the workload {@link Workload#API}. */
  private static final EnumSet<SimFault> OF_API =
      EnumSet.range(SimFault.KEY_WRITTEN_TWICE, SimFault.FOUND_DAMAGE);

  /** The part of it that needs no other member. */
  private static final Set<SimFault> OF_API_ALONE =
      EnumSet.range(SimFault.KEY_WRITTEN_TWICE, SimFault.STORED_EVENTS);

  /** What occurs only with the workload {@link Workload#SITES}. */
  private static final Set<SimFault> OF_SITES =
      EnumSet.range(SimFault.PRIORITY_TRANSFER, SimFault.REPLICA_READ);

  private static final long SECONDS = Long.getLong("sim.seconds", Simulation.SECONDS);

  @ParameterizedTest
  @CsvSource({
    "CONSENSUS, 1, 2",
    "CONSENSUS, 3, 8",
    "CONSENSUS, 5, 4",
    "ELECTIONS, 3, 2",
    "API, 3, 3",
    "SITES, 3, 2",
    "WAITS, 3, 2",
    "DISASTERS, 3, 8"
  })
  void keepsAllInvariants(Workload workload, int size, int seeds) {
    simulate(size, workload, seeds, 0, RARE_SHARE);
  }

  @ParameterizedTest
  @CsvSource({
    "CONSENSUS, 1, 40",
    "CONSENSUS, 3, 80",
    "CONSENSUS, 5, 50",
    "ELECTIONS, 3, 60",
    "ELECTIONS, 5, 40",
    "API, 1, 15",
    "API, 3, 30",
    "API, 5, 15",
    "SITES, 3, 30",
    "SITES, 5, 20",
    "WAITS, 3, 20",
    "WAITS, 5, 10",
    "DISASTERS, 3, 40",
    "DISASTERS, 5, 20"
  })
  @Tag("proof")
  void keepsAllInvariantsWithNewSeeds(Workload workload, int size, int seeds) {
    simulate(size, workload, seeds, System.currentTimeMillis(), 0);
  }

  @ParameterizedTest
  @EnumSource
  void repeatsARunExactly(Workload workload) {
    assertThat(run(3, 3, workload))
        .usingRecursiveComparison()
        .ignoringFields("realNanos")
        .isEqualTo(run(3, 3, workload));
  }

  private static Set<SimFault> expected(int size, Workload workload) {
    return switch (workload) {
      case CONSENSUS ->
          size == 1 ? OF_ONE_MEMBER : EnumSet.range(SimFault.LOSS, SimFault.SLOW_WATCHER);
      case API -> size == 1 ? OF_API_ALONE : OF_API;
      case ELECTIONS -> EnumSet.of(SimFault.ELECTION_STORM, SimFault.JOINT_CHANGE);
      case SITES -> OF_SITES;
      case WAITS -> EnumSet.range(SimFault.MINORITY_TROUBLE, SimFault.NO_SPACE_ALARM);
      case DISASTERS -> EnumSet.range(SimFault.FORCED_CLUSTER, SimFault.WIPED_JOINER);
    };
  }

  private static void simulate(
      int size, Workload workload, int usualSeeds, long firstSeed, double missedShare) {
    assumeTrue((workload + ":" + size).startsWith(System.getProperty("sim.only", "")));
    int seeds = Integer.getInteger("sim.seeds", usualSeeds);
    Set<SimFault> expected = expected(size, workload);
    int missedMax = (int) Math.round(missedShare * expected.size());
    Long only = Long.getLong("sim.seed");
    SimStats all = new SimStats();

    int runs = only == null ? seeds : 1;
    int runsMax = only == null ? Math.max(seeds, RUNS_MAX) : 1;
    for (int i = 1; i <= runs || i <= runsMax && never(all, expected).size() > missedMax; i++) {
      long seed = only != null ? only : firstSeed + i;
      all.add(run(seed, size, workload));
    }
    System.out.printf(Locale.ROOT, "%s, %d members: %s%n", workload, size, all);
    if (only == null) {
      assertThat(never(all, expected))
          .as("faults that never took effect")
          .hasSizeLessThanOrEqualTo(missedMax);
    }
  }

  private static List<SimFault> never(SimStats stats, Set<SimFault> expected) {
    return stats.never().stream().filter(expected::contains).toList();
  }

  private static SimStats run(long seed, int size, Workload workload) {
    Simulation simulation = new Simulation(seed, size, workload);
    try {
      return simulation.run(SECONDS);
    } catch (AssertionError | RuntimeException | OutOfMemoryError e) {
      throw new AssertionError(
          "seed %d of %d members, workload %s: %s".formatted(seed, size, workload, e.getMessage()),
          e);
    }
  }
}
