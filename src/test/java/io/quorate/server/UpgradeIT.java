package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.testkit.ClusterLoad;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replaces the program of three members one after the other, under the load of clients: two of them
 * from the last release to this version and back, and then all. The cluster keeps its format, so
 * the release can also take over again what this version has written.
 */
@Tag("member")
class UpgradeIT {
  private static final int MEMBERS = 3;
  private static final int OPERATIONS_BETWEEN = 100;
  private static final String TEXT = "pod ".repeat(2_500);

  /** Members of two programs start in turn, which must not cost the others their leader. */
  private static final List<String> FLAGS =
      List.of("--heartbeat-interval=300", "--election-timeout=3000");

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"true, 6", "false, 5"})
  void rollingUpgradeAndDowngradeLoseNothing(boolean compresses, int format) throws Exception {
    List<String> flags = new ArrayList<>(FLAGS);
    flags.add("--compress-values=" + compresses);
    List<String> upgraded = Servers.underTest();
    List<String> released = Servers.released();
    assertThat(output(List.of(released.get(0), "--version")))
        .contains("Quorate Version")
        .isNotEqualTo(Version.text());
    List<ServerProcess> servers =
        new ArrayList<>(ServerProcess.cluster(MEMBERS, released, folder, flags));
    try {
      ServerProcess.startAll(servers);
      try (ClusterLoad load = new ClusterLoad(servers, Servers.intProperty("compat.seed", 1))) {
        replace(servers, List.of(0, 1), upgraded, load);
        putText(servers.get(0));
        // The restart leaves an upgraded member as the leader.
        replace(servers, List.of(2, 0, 1), released, load);
        replace(servers, List.of(0, 1, 2), upgraded, load);
        System.out.println("upgrade, downgrade and upgrade: " + load.finish());
      }
      addUser(servers);
      Path identity = servers.get(0).dataDir().resolve("member/identity");
      await().untilAsserted(() -> assertThat(identity).content().startsWith("format=" + format));
      putText(servers.get(0));
      servers.get(0).terminate();
      servers.set(0, servers.get(0).withCommand(released));
      servers.get(0).start();
      for (ServerProcess server : servers) {
        try (Client client = Client.at(server.endpoint()).withoutMemberSync().open()) {
          assertThat(Stages.get(client.auth().users())).containsExactly("somebody");
          assertThat(Stages.get(client.get("text")).orElseThrow().value().utf8()).isEqualTo(TEXT);
        }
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

  private static void putText(ServerProcess server) {
    try (Client client = Client.at(server.endpoint()).withoutMemberSync().open()) {
      Stages.get(client.put("text", TEXT));
    }
  }

  private static void addUser(List<ServerProcess> servers) {
    try (Client client = Client.at(servers.get(0).endpoint()).open()) {
      Stages.get(client.auth().addUserWithoutPassword("somebody"));
    }
  }

  private String output(List<String> command) throws Exception {
    return ProgramRunner.run(command, folder, folder.resolve("ctl"), "", Duration.ofMinutes(1))
        .output();
  }
}
