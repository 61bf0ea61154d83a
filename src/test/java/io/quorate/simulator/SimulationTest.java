package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates clusters with each workload. A failure names its seed; see also {@link Seeds}.
 *
 * <ul>
 *   <li>{@code sim.percent}: the length of the long run; 100 by default
 *   <li>{@code sim.only}, {@code sim.seed}: the workload and size, such as {@code API:3}, and the
 *       seed that replace those of the short run, to replay a failure
 * </ul>
 */
class SimulationTest {

  /** Runs go on while some fault has not occurred, but no longer than this. */
  private static final int RUNS_MAX = 300;

  /** The sum of the usual numbers of new seeds. */
  private static final double USUAL_SEEDS = 620;

  /** The listed seeds may miss this share of the faults, since the rarest take dozens of runs. */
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
        : List.of(
            "CONSENSUS:3",
            "ELECTIONS:3",
            "API:3",
            "SITES:3",
            "WAITS:3",
            "DISASTERS:3",
            "ROLLBACKS:3",
            "ERASURES:3",
            "RECIPES:3",
            "FLOODS:3");
  }

  @ParameterizedTest
  @MethodSource("rows")
  void keepsAllInvariants(String row) {
    SimStats stats = run(Long.getLong("sim.seed", 1), row);
    assertThat(stats.acknowledged).as("acknowledged operations").isPositive();
  }

  @Test
  @Tag("simulation")
  @Timeout(value = 2, unit = TimeUnit.HOURS) // The gate runs it at a low priority.
  void keepsAllInvariantsWithListedSeeds() {
    List<String> rows = new ArrayList<>(Seeds.subjects());
    rows.removeAll(List.of("pods", "load", "sweep"));
    SimStats all = new SimStats();
    rows.forEach(row -> Seeds.listed(row).forEach(seed -> all.add(run(seed, row))));
    System.out.printf(Locale.ROOT, "%s; never %s%n", all, all.never());
    assertThat(all.never())
        .as("faults that never took effect")
        .hasSizeLessThanOrEqualTo((int) (RARE_SHARE * SimFault.values().length));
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
    "DISASTERS, 5, 20",
    "ROLLBACKS, 3, 30",
    "ROLLBACKS, 5, 10",
    "ERASURES, 3, 20",
    "ERASURES, 5, 10",
    "RECIPES, 3, 60",
    "FLOODS, 1, 5",
    "FLOODS, 3, 15"
  })
  @Tag("simulation")
  @Timeout(value = 2, unit = TimeUnit.HOURS) // A full run has hundreds of seeds.
  void keepsAllInvariantsWithNewSeeds(Workload workload, int size, int usualSeeds) {
    int count = usualSeeds * Integer.getInteger("sim.percent", 100) / 100;
    PrimitiveIterator.OfLong seeds = Seeds.fresh(count, usualSeeds / USUAL_SEEDS).iterator();
    // What a limited time covers depends on the machine.
    List<SimFault> missed = new ArrayList<>(Seeds.TIMED ? Set.of() : expected(size, workload));
    SimStats all = new SimStats();
    int runs = 0;
    for (; seeds.hasNext() || runs < RUNS_MAX && !missed.isEmpty(); runs++) {
      long seed = seeds.hasNext() ? seeds.nextLong() : Seeds.FIRST + runs;
      all.add(Seeds.recording(workload + ":" + size + " " + seed, () -> run(seed, size, workload)));
      missed.retainAll(all.never());
    }
    System.out.printf(
        Locale.ROOT, "%s:%d, %d seeds from %d: %s%n", workload, size, runs, Seeds.FIRST, all);
    assertThat(missed).as("faults that never took effect from seed %d on", Seeds.FIRST).isEmpty();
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
      case ROLLBACKS -> EnumSet.range(SimFault.ROLLED_BACK_DISK, SimFault.OTHER_DIGEST);
      case ERASURES -> EnumSet.range(SimFault.COMPRESSED_VALUE, SimFault.INCOMPLETE_ERASURE);
      case RECIPES -> EnumSet.range(SimFault.LOST_RESPONSE, SimFault.DEAD_LETTER);
      case FLOODS -> EnumSet.range(SimFault.CLOSED_RESOURCE, SimFault.RESTART_AFTER_A_CLEANUP);
    };
  }

  private static SimStats run(long seed, String row) {
    String[] parts = row.split(":");
    return run(seed, Integer.parseInt(parts[1]), Workload.valueOf(parts[0]));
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
