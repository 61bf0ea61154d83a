package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates clusters with each workload. A failure names its seed.
 *
 * <ul>
 *   <li>{@code sim.first}: the first seed of the long run; by default a new one
 *   <li>{@code sim.percent}: the length of the long run; 100 by default
 *   <li>{@code sim.only}, {@code sim.seed}: the workload and size, such as {@code API:3}, and the
 *       seed that replace those of the short run, to replay a failure
 * </ul>
 */
class SimulationTest {

  /** Runs go on while too many faults have not occurred, but no longer than this. */
  private static final int RUNS_MAX = 300;

  /** A shortened run may miss this share of the faults, since the rarest take dozens of runs. */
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

  static List<String> rows() {
    String only = System.getProperty("sim.only");
    return only != null
        ? List.of(only)
        : List.of("CONSENSUS:3", "ELECTIONS:3", "API:3", "SITES:3", "WAITS:3", "DISASTERS:3");
  }

  @ParameterizedTest
  @MethodSource("rows")
  void keepsAllInvariants(String row) {
    String[] parts = row.split(":");
    SimStats stats =
        run(Long.getLong("sim.seed", 1), Integer.parseInt(parts[1]), Workload.valueOf(parts[0]));
    assertThat(stats.acknowledged).as("acknowledged operations").isPositive();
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
  @Timeout(value = 2, unit = TimeUnit.HOURS) // A full run has hundreds of seeds.
  void keepsAllInvariantsWithNewSeeds(Workload workload, int size, int usualSeeds) {
    long firstSeed = Long.getLong("sim.first", System.currentTimeMillis());
    int percent = Integer.getInteger("sim.percent", 100);
    int seeds = usualSeeds * percent / 100;
    List<SimFault> missed = new ArrayList<>(expected(size, workload));
    int missedMax = percent < 100 ? (int) Math.round(RARE_SHARE * missed.size()) : 0;
    SimStats all = new SimStats();
    for (int i = 0; i < seeds || i < RUNS_MAX && missed.size() > missedMax; i++) {
      all.add(run(firstSeed + i, size, workload));
      missed.retainAll(all.never());
    }
    System.out.printf(Locale.ROOT, "%s, %d members: %s%n", workload, size, all);
    assertThat(missed)
        .as("faults that never took effect from seed %d on", firstSeed)
        .hasSizeLessThanOrEqualTo(missedMax);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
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

  private static SimStats run(long seed, int size, Workload workload) {
    Simulation simulation = new Simulation(seed, size, workload);
    try {
      return simulation.run(SECONDS);
    } catch (AssertionError | RuntimeException | OutOfMemoryError e) {
      throw new AssertionError(
          "-Dsim.only=%s:%d -Dsim.seed=%d: %s".formatted(workload, size, seed, e.getMessage()), e);
    }
  }
}
