package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GivenFlagsTest {
  @TempDir Path dir;

  private GivenFlags read(String line, Map<String, String> env) {
    return GivenFlags.read(List.of(line.split(" ")), env, dir);
  }

  @Test
  void collectsTheProblemsOfLineAndVariables() throws Exception {
    GivenFlags given =
        read(
            "--foo 1 --max-wals=x stray --help --version --name a",
            Map.of("ETCD_PRE_VOTE", "x", "ETCD_MAX_TXN_OPS", "7", "ETCD_ROOT_PASSWORD", "secret"));
    assertThat(given.problems())
        .extracting(Throwable::getMessage)
        .containsExactly(
            "flag provided but not defined: -foo",
            "invalid value \"x\" for flag -max-wals: parse error",
            "\"stray\" is not a valid flag",
            "invalid value \"x\" for ETCD_PRE_VOTE: parse error");
    assertThatThrownBy(given::throwFirstProblem).isSameAs(given.problems().get(0));
    assertThat(given.warnings())
        .extracting(FlagNotice::text)
        .containsExactly("ETCD_ROOT_PASSWORD is ignored: unrecognized environment variable");
    ServerConfig config = given.resolver().resolve();
    assertThat(config.name()).isEqualTo("a");
    assertThat(config.requests().txnOpsMax()).isEqualTo(7);
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void collectsTheProblemsOfTheFile() throws Exception {
    Files.writeString(
        dir.resolve("c"),
        """
        max-wals: x
        socket-options: x
        initial-cluster-state: x
        peer-transport-security: {allowed-cn: x, auto-tls: x}
        name: a
        """);
    GivenFlags given = read("--foo --config-file=c", Map.of());
    String file = "config file " + dir.resolve("c") + ": ";
    assertThat(given.problems())
        .map(ConfigException::getMessage)
        .containsExactly(
            "flag provided but not defined: -foo",
            file + "max-wals: expected an integer, got \"x\"",
            file + "socket-options: expected a mapping, got \"x\"",
            "unexpected clusterState \"x\"",
            file + "peer-transport-security: allowed-cn: expected a list of strings, got \"x\"",
            file + "peer-auto-tls: expected true or false, got \"x\"");
    assertThat(given.resolver().resolve().name()).isEqualTo("a");
  }

  @Test
  void dryRunIsRecognizedWhereverItStands() {
    for (String before :
        List.of("--name=a", "--name", "--foo", "---", "--", "x", "--config-file=c")) {
      assertThat(read(before + " --dry-run", Map.of()).isDryRun()).as(before).isTrue();
    }
  }

  @Test
  void aVariableOrTheFileAsksForADryRunToo() throws Exception {
    Files.writeString(dir.resolve("yes"), "dry-run: true");
    Files.writeString(dir.resolve("no"), "name: a");
    assertThat(read("--config-file=yes", Map.of()).isDryRun()).isTrue();
    for (String line : new String[] {"--name=a", "--config-file=no"}) {
      assertThat(read(line, Map.of("ETCD_DRY_RUN", "true")).isDryRun()).isTrue();
      assertThat(read(line, Map.of("ETCD_DRY_RUN", "false")).isDryRun()).isFalse();
    }
  }
}
