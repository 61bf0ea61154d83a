package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ClusterLoad;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the leader of three members again and again under the load of four clients, each of which
 * uses one member. Responses are linearizable, every write happens at most once, and each watch is
 * complete. No request to a live member times out.
 *
 * <p>{@code -Dcompat.cluster.kills=100} sets the number of kills, {@code -Dcompat.seed} the seed.
 */
@Tag("clusters")
class ClusterKillIT {
  private static final int MEMBERS = 3;
  private static final int OPERATIONS_A_ROUND = 300;

  @TempDir Path folder;

  @Test
  void historyThroughManyLeaderKillsIsLinearizable() throws Exception {
    int rounds = Servers.intProperty("compat.cluster.kills", 5);
    List<ServerProcess> servers =
        ServerProcess.cluster(MEMBERS, Servers.underTest(), folder, ServerProcess.STABLE_LEADER);
    try {
      ServerProcess.startAll(servers);
      try (ClusterLoad load = new ClusterLoad(servers, Servers.intProperty("compat.seed", 1))) {
        for (int round = 1; round <= rounds; round++) {
          load.await(OPERATIONS_A_ROUND, "round " + round);
          ServerProcess leader = GrpcCalls.leader(servers);
          leader.kill();
          load.await(OPERATIONS_A_ROUND / 3, "without " + leader.endpoint() + " in round " + round);
          leader.start();
        }
        System.out.println("leader kills: " + rounds + ", " + load.finish());
        assertThat(load.timedOut()).as("requests after a leader was killed").isEmpty();
      }
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + ServerProcess.logTails(servers), e);
    } finally {
      servers.forEach(ServerProcess::close);
    }
  }
}
