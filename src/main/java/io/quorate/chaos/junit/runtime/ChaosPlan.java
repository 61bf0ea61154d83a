package io.quorate.chaos.junit.runtime;

import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.nemesis.LocalFaultTarget;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The cluster and the faults of a test.
 *
 * @param program the program of the members
 * @param members the number of members
 * @param kinds the kinds of faults, at least one; all are possible here
 * @param seed the seed of the schedule
 */
record ChaosPlan(MemberProgram program, int members, List<Kind> kinds, long seed) {
  /** The faults that need a disk for each member. */
  private static final Set<Kind> DISK_FAULTS =
      Set.of(Kind.POWER_CUT, Kind.SLOW_DISK, Kind.STALLED_DISK, Kind.FULL_DISK, Kind.FAILED_SYNC);

  ChaosPlan {
    kinds = List.copyOf(kinds);
  }

  /**
   * Creates a plan with the possible faults of {@code kinds}.
   *
   * @param log gets a line for each impossible one
   * @throws IOException if none is possible
   */
  static ChaosPlan of(
      MemberProgram program, int members, Set<Kind> kinds, long seed, Consumer<String> log)
      throws IOException {
    Optional<String> disk =
        kinds.stream().anyMatch(DISK_FAULTS::contains)
            ? FaultyDisk.missingHere()
            : Optional.empty();
    List<String> without = new ArrayList<>();
    List<Kind> able = LocalFaultTarget.possible(kinds, program, members, disk, without::add);
    without.forEach(log);
    if (able.isEmpty()) {
      throw new IOException(
          "none of the faults can be injected here: " + String.join("; ", without));
    }
    return new ChaosPlan(program, members, able, seed);
  }

  /** Returns the setup of the cluster. */
  LocalCluster.Setup setup() {
    LocalCluster.Setup setup = LocalFaultTarget.setup(program, members, kinds, seed);
    return kinds.stream().anyMatch(DISK_FAULTS::contains) ? setup : setup.withDisks(0);
  }
}
