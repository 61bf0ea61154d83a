package io.quorate.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.server.TestMember;
import io.quorate.testkit.ProgramRunner;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each tool that logs in gets its password unchanged, through the launcher and from each source.
 */
@Tag("tools")
class VerbatimSecretsIT {
  private static final String LAUNCHER = Path.of("bin/quorate").toAbsolutePath().toString();

  @TempDir Path temp;

  @ParameterizedTest
  @ValueSource(strings = {" Pa$$w0rd ${HOME}${y:-z}$(x)`x` * %s\\t\\ a:b=c,d#'\"ä ", "@arguments"})
  void everyToolLogsIn(String password) throws Exception {
    Files.writeString(temp.resolve("arguments"), "other");
    try (TestMember member = TestMember.start(temp, "--bcrypt-cost=4");
        Client client = member.client().open()) {
      client
          .auth()
          .addUser("root", password)
          .thenCompose(done -> client.auth().grantRole("root", "root"))
          .thenCompose(done -> client.put("key", "stored"))
          .thenCompose(done -> client.auth().enable())
          .toCompletableFuture()
          .join();
      List<String> env =
          List.of(
              "env",
              "ETCDCTL_ENDPOINTS=127.0.0.1:" + member.clients(),
              "ETCDCTL_DIAL_TIMEOUT=60s",
              "ETCDCTL_COMMAND_TIMEOUT=60s");
      List<String> get = List.of(LAUNCHER, "ctl", "get", "key");
      List<String> backup =
          List.of(LAUNCHER, "utl", "backup", "--target=" + Files.createTempDirectory(temp, "to"));
      List<String> both = List.of("ETCDCTL_USER=root:" + password);
      List<String> apart = List.of("ETCDCTL_USER=root", "ETCDCTL_PASSWORD=" + password);
      for (List<String> tool : List.of(get, backup)) {
        succeeds(join(List.of(env, both, tool)), "");
        succeeds(join(List.of(env, apart, tool)), "");
        succeeds(join(List.of(env, tool, List.of("--user=root:" + password))), "");
        succeeds(join(List.of(env, tool, List.of("--user", "root", "--password", password))), "");
      }
      succeeds(join(List.of(env, get, List.of("--user=root"))), password + "\r\n");
      consoleReads(join(List.of(env, apart, List.of(LAUNCHER, "console", "--port=0"))));
    }
  }

  private static List<String> join(List<List<String>> lists) {
    List<String> all = new ArrayList<>();
    lists.forEach(all::addAll);
    return all;
  }

  private void succeeds(List<String> command, String input) throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(command, temp, temp.resolve("output"), input, WaitLimit.MAX);
    assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
  }

  private void consoleReads(List<String> command) throws Exception {
    Path output = temp.resolve("url");
    Process console =
        new ProcessBuilder(command)
            .directory(temp.toFile())
            .redirectOutput(output.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      Awaitility.await().until(() -> Files.readString(output).endsWith("\n"));
      URI page = URI.create(Files.readString(output).strip());
      HttpURLConnection request =
          (HttpURLConnection)
              page.resolve("/api/value?key=a2V5").toURL().openConnection(Proxy.NO_PROXY);
      request.setRequestProperty(
          "Authorization", "Bearer " + page.getFragment().replace("token=", ""));
      assertThat(new String(request.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("stored")
          .doesNotContain("error");
    } finally {
      console.destroyForcibly().waitFor();
    }
  }
}
