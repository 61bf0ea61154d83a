package io.quorate.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the chaos harness on a cluster that it did not start. */
@Tag("chaos")
class ExternalClusterIT {
  /** A hook that pauses members. The file {@code NAME.pid} has the pid of a member. */
  private static final String HOOK =
      """
      #!/bin/sh -e
      cd "$(dirname "$0")"
      verb=$1
      [ "$verb" = kinds ] && { echo pause pause-leader; exit; }
      shift 2
      for member; do
        pid=$(cat "$member.pid")
        case $verb in
          begin) kill -STOP "$pid" ;;
          end)
            grep -q '^State:.T' "/proc/$pid/status" && echo "$member was stopped"
            kill -CONT "$pid" ;;
        esac
      done
      """;

  @TempDir Path folder;

  private List<ServerProcess> servers = List.of();

  @AfterEach
  void closeAll() {
    servers.forEach(ServerProcess::close);
  }

  private String endpoints() {
    return String.join(",", servers.stream().map(ServerProcess::endpoint).toList());
  }

  private int run(String out, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("run", "--seed=1", "--out=" + folder.resolve(out)));
    arguments.addAll(List.of(more));
    return ChaosMain.execute(arguments.toArray(String[]::new));
  }

  private History history() throws IOException {
    return HistoryFile.read(folder.resolve("run").resolve("history.jsonl"));
  }

  @Test
  void hookInjectsTheFaults() throws IOException {
    servers = ServerProcess.cluster(3, Servers.underTest(), folder, List.of());
    ServerProcess.startAll(servers);
    for (int i = 0; i < servers.size(); i++) {
      Files.writeString(folder.resolve("m" + (i + 1) + ".pid"), servers.get(i).pid() + "\n");
    }
    Path hook = folder.resolve("hook.sh");
    Files.writeString(hook, HOOK);
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    int status =
        run("run", "--endpoints=" + endpoints(), "--hook=" + hook, "--time=1s", "--rounds=1");
    assertThat(status).as(history().of(Fact.End.class).toString()).isEqualTo(ChaosMain.HELD);
    assertThat(history().of(Fact.Fault.class))
        .anySatisfy(fault -> assertThat(fault.evidence()).endsWith(" was stopped"))
        .allSatisfy(fault -> assertThat(fault.isProven()).isTrue());
    // The harness leaves the cluster running, and rejects it the next time since it is not new.
    assertThat(servers).allSatisfy(server -> assertThat(server.isAlive()).isTrue());
    assertThat(run("again", "--endpoints=" + endpoints())).isEqualTo(ChaosMain.INCONCLUSIVE);
  }

  @Test
  void isInconclusiveIfAnEndpointIsNoMember() throws IOException {
    assertThat(run("run", "--endpoints=http://127.0.0.1:1", "--faults=snapshot"))
        .isEqualTo(ChaosMain.INCONCLUSIVE);
    assertThat(history().of(Fact.End.class).get(0).why())
        .startsWith("m1 at http://127.0.0.1:1 is not a member: ");
  }
}
