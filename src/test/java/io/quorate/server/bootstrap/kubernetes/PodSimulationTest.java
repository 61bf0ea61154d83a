package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.SimStatefulSet.PODS_MAX;
import static io.quorate.simulator.VirtualTime.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulator.SimLog;
import io.quorate.testkit.Scale;
import io.quorate.testkit.Seeds;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the shipped bootstrap, lifecycle and membership changes of pods in a {@link SimStatefulSet}.
 * {@code -Dsim.seed} replays one seed; see also {@link Seeds}.
 */
class PodSimulationTest {
  private static final int LISTED_SEEDS_MAX = Scale.of(30, Integer.MAX_VALUE);
  private static final int NEW_SEEDS = 10_000;

  /** Its share of the time for new seeds; {@code .ci/run explore} relies on it. */
  private static final double TIME_SHARE = 0.1;

  private static final int FAULT_SECONDS = 150;

  /** Longer than a pod may keep running in a cluster that is outnumbered. */
  private static final int CALM_SECONDS = 75;

  private static final int CONVERGENCE_SECONDS_MAX = 180;

  /** How long a member must have been connected before another one may leave. */
  private static final int HEALTHY_SECONDS = 5;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS) // A full run has thousands of seeds.
  void keepsAllInvariants() {
    Long only = Long.getLong("sim.seed");
    LongStream seeds = only == null ? Seeds.listed("pods") : LongStream.of(only);
    seeds.limit(LISTED_SEEDS_MAX).forEach(PodSimulationTest::run);
  }

  @Test
  @Tag("simulation")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void keepsAllInvariantsWithNewSeeds() {
    Seeds.fresh(NEW_SEEDS, TIME_SHARE)
        .forEach(seed -> Seeds.recording("pods " + seed, () -> run(seed)));
  }

  /**
   * Seeds with a foreign pod at the URLs of a learner, a silent pod beside a new cluster, leaders
   * that are outnumbered just before or after they lose the leadership, and an old cluster that
   * returns beside a new one.
   */
  @Test
  void keepsAllInvariantsInRareSituations() {
    run(49);
    run(111);
    run(108886402590168L);
    run(47889722949371L);
    run(1798707306);
  }

  @Test
  void repeatsARunExactly() {
    assertThat(run(1)).isEqualTo(run(1)).isNotEqualTo(run(2));
  }

  /** Returns the trace. */
  private static String run(long seed) {
    SimLog log = new SimLog();
    log.start();
    SimStatefulSet set = new SimStatefulSet(seed);
    try (set) {
      set.time.run(FAULT_SECONDS * SECONDS);
      set.endFaults();
      set.time.run(CALM_SECONDS * SECONDS);
      converge(set);
      set.scale(PODS_MAX);
      converge(set);
      scaleDown(set, 1 + set.random.nextInt(PODS_MAX - 1));
      return set.trace.toString();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dsim.seed=" + seed + ": " + e.getMessage() + "\n" + set.trace, e);
    } finally {
      log.stop();
    }
  }

  private static void converge(SimStatefulSet set) {
    for (int seconds = 0; !set.hasConverged(); seconds += HEALTHY_SECONDS) {
      assertThat(seconds).as("seconds without convergence").isLessThan(CONVERGENCE_SECONDS_MAX);
      set.repair();
      set.time.run(HEALTHY_SECONDS * SECONDS);
    }
    set.time.run(HEALTHY_SECONDS * SECONDS);
  }

  /** Without faults each pod leaves before it exits, and the leader has nothing to remove. */
  private static void scaleDown(SimStatefulSet set, int replicas) {
    set.scale(replicas);
    for (SimPod pod : set.running().skip(replicas).toList()) {
      pod.ended.thenRun(() -> set.check(!pod.isMember(), "%s exits as a member", pod));
    }
    converge(set);
  }
}
