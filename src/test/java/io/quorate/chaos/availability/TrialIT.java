package io.quorate.chaos.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.process.MemberProgram;
import io.quorate.testkit.Servers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only what does not depend on the speed of the machine. */
@Tag("chaos")
class TrialIT {
  @Test
  void aBlackHoleCostsEverythingAndThenHeals(@TempDir Path folder) throws Exception {
    try (TrialCluster cluster = new TrialCluster(MemberProgram.of(Servers.underTest()), folder)) {
      Trial trial =
          Trial.run(cluster, Outage.BLACK_HOLE, Outage.Victim.ALL, Duration.ofSeconds(12));
      assertThat(trial.badShare()).isGreaterThan(0.5);
      assertThat(trial.silence()).isGreaterThan(Duration.ofSeconds(6));
      assertThat(trial.keptLeases()).isFalse();
      assertThat(trial.keptWatches()).isFalse();
      assertThat(cluster.awaitLeader().isAlive()).isTrue();
    }
  }
}
