package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import io.quorate.testkit.ClusterLoad;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the program of three members one after the other, under the load of clients: two of them
 * from an earlier release to this one and back, and then all. After that, the earlier release
 * refuses the data.
 */
@Tag("clusters")
class UpgradeIT {
  private static final int MEMBERS = 3;
  private static final int OPERATIONS_BETWEEN = 100;

  /** Members of two programs start in turn, which must not cost the others their leader. */
  private static final List<String> FLAGS =
      List.of("--heartbeat-interval=300", "--election-timeout=3000");

  @TempDir Path folder;

  @Test
  void rollingUpgradeAndDowngradeLoseNothing() throws Exception {
    Optional<List<String>> released = Servers.released();
    if (released.isEmpty()) {
      Servers.printSkipped("upgrades from an earlier release", "QUORATE_OLD is not set");
      return;
    }
    List<ServerProcess> servers =
        new ArrayList<>(ServerProcess.cluster(MEMBERS, released.get(), folder, FLAGS));
    try {
      ServerProcess.startAll(servers);
      try (ClusterLoad load = new ClusterLoad(servers, Servers.intProperty("compat.seed", 1))) {
        replace(servers, List.of(0, 1), Servers.underTest(), load);
        // The restart leaves an upgraded member as the leader.
        replace(servers, List.of(2, 0, 1), released.get(), load);
        replace(servers, List.of(0, 1, 2), Servers.underTest(), load);
        System.out.println("upgrade, downgrade and upgrade: " + load.finish());
      }
      addUser(servers);
      for (ServerProcess server : servers) {
        server.terminate();
        assertThatThrownBy(() -> server.withCommand(released.get()).start())
            .hasMessageContaining("has format 4, but this version only knows formats up to");
      }
      ServerProcess.startAll(servers);
      assertThat(users(servers)).containsExactly("somebody");
      for (ServerProcess server : servers) {
        assertThat(refusalOfAnEarlyTime(server))
            .contains("is unknown: times begin at")
            .isEqualTo(refusalOfAnEarlyTime(servers.get(0)));
      }
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + ServerProcess.logTails(servers), e);
    } finally {
      servers.forEach(ServerProcess::close);
    }
  }

  private static void replace(
      List<ServerProcess> servers, List<Integer> which, List<String> program, ClusterLoad load) {
    for (int i : which) {
      String when = "before member " + i + " becomes " + program.get(0);
      load.await(OPERATIONS_BETWEEN, when);
      servers.get(i).terminate();
      servers.set(i, servers.get(i).withCommand(program));
      servers.get(i).start();
    }
    load.await(OPERATIONS_BETWEEN, "with " + program.get(0));
  }

  private static void addUser(List<ServerProcess> servers) {
    try (Client client = Client.at(servers.get(0).endpoint()).open()) {
      client.auth().addUserWithoutPassword("somebody").toCompletableFuture().join();
    }
    // Each member has applied it, so it is in the log of each.
    users(servers);
  }

  /** What {@code server} says about a time before the upgrade. */
  private String refusalOfAnEarlyTime(ServerProcess server) throws Exception {
    String program = Path.of("bin/quorate").toAbsolutePath().toString();
    List<String> command =
        List.of(
            program, "ctl", "--endpoints=" + server.endpoint(), "ls", "--time=2020-01-01 12:00");
    return ProgramRunner.run(command, folder, folder.resolve("ctl"), "", Duration.ofMinutes(1))
        .output();
  }

  /** The users that every member knows. */
  private static List<String> users(List<ServerProcess> servers) {
    List<String> users = List.of();
    for (ServerProcess server : servers) {
      try (Client client = Client.at(server.endpoint()).withoutMemberSync().open()) {
        users = client.auth().users().toCompletableFuture().join();
      }
    }
    return users;
  }
}
