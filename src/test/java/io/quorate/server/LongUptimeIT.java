package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.tls.TestAuthority;
import io.quorate.testkit.Product;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a process meets only after months: the limits of TLS keys, and updates of Java. */
@Tag("member")
class LongUptimeIT {
  private static final String LARGE = "--max-request-bytes=16000000";
  private static final String VALUE = "v".repeat(15_000_000);

  @TempDir Path folder;

  private ProgramRunner.Result run(
      List<String> ctl, ServerProcess server, String input, String args) throws Exception {
    List<String> command = new ArrayList<>(ctl);
    command.addAll(
        List.of("--endpoints=" + server.clientUrl(), "--dial-timeout=1m", "--command-timeout=1m"));
    if (server.clientUrl().startsWith("https")) {
      command.add("--insecure-skip-tls-verify");
    }
    command.addAll(List.of(args.split(" ")));
    return ProgramRunner.run(
        command, folder, Files.createTempFile(folder, "ctl", ".log"), input, WaitLimit.MAX);
  }

  private static List<String> withOptions(String options, List<String> command) {
    return Stream.concat(
            Stream.of("env", "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1 " + options),
            command.stream())
        .toList();
  }

  private String security(String property) throws IOException {
    return "-Djava.security.properties=" + Files.writeString(folder.resolve("security"), property);
  }

  private String keyLimit(int bits) throws IOException {
    return security("jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^" + bits);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLS1.3", "TLS1.2"})
  void goClientCrossesTheKeyLimitInBothDirections(String version) throws Exception {
    List<String> ctl = Product.ETCD.tool("ctl");
    try (ServerProcess server =
        ServerProcess.start(
            withOptions(
                "-Xmx1g -Djavax.net.debug=ssl:handshake " + keyLimit(23), Servers.underTest()),
            folder,
            List.of("--auto-tls", LARGE, "--tls-max-version=" + version))) {
      assertThat(run(ctl, server, VALUE, "put k " + LARGE).output()).isEqualTo("OK\n");
      assertThat(run(ctl, server, "", "get k").output().replace(VALUE, "all"))
          .isEqualTo("k\nall\n");
      // Whether Go gives up depends on what is sent between the requests, so count them too.
      long requests =
          Files.readAllLines(server.logFile(), StandardCharsets.ISO_8859_1).stream()
              .filter(line -> line.contains("Produced KeyUpdate"))
              .count();
      // One for each half of the limit that was received, and one for the limit that was sent.
      assertThat(requests).isEqualTo(version.equals("TLS1.3") ? 3 + 1 : 0);
    }
  }

  @Test
  void javaClientCrossesTheKeyLimitOnEtcd() throws Exception {
    List<String> ctl =
        withOptions(keyLimit(24) + " -Djavax.net.debug=ssl:handshake", Product.QUORATE.tool("ctl"));
    try (ServerProcess etcd =
        ServerProcess.start(Servers.etcd(), folder, List.of("--auto-tls", LARGE))) {
      for (String key : List.of("k1", "k2")) {
        assertThat(run(Product.ETCD.tool("ctl"), etcd, VALUE, "put " + key + " " + LARGE).exit())
            .isZero();
      }
      ProgramRunner.Result read = run(ctl, etcd, "", "get k --prefix");
      assertThat(read.exit()).isZero();
      // The client would repeat the read on another connection. A cold JVM may dial twice before.
      assertThat(
              read.output()
                  .lines()
                  .filter(line -> line.matches(".*Produced (ClientHello|KeyUpdate).*"))
                  .dropWhile(line -> line.contains("ClientHello")))
          .isNotEmpty()
          .noneMatch(line -> line.contains("ClientHello"));
    }
  }

  @Test
  void peersAndTheFleetKeepTheirConnectionsAcrossKeyLimits() throws Exception {
    List<String> command =
        withOptions(keyLimit(9) + " -Djavax.net.debug=ssl:handshake", Servers.underTest());
    List<ServerProcess> servers =
        ServerProcess.cluster(2, command, folder, ServerProcess.STABLE_LEADER).stream()
            .map(LongUptimeIT::withPeerTls)
            .toList();
    try (ServerProcess first = servers.get(0);
        ServerProcess second = servers.get(1)) {
      ServerProcess.startAll(List.of(first, second));
      await()
          .until(() ->
              renewalsSinceTheLastHandshake(first, "fleet") >= 20
                  && renewalsSinceTheLastHandshake(first, "quorate-pekko") >= 20);
    }
  }

  private static ServerProcess withPeerTls(ServerProcess plain) {
    return plain.withFlags(
        Stream.of(
                "--peer-auto-tls",
                "--listen-peer-urls=" + plain.peerUrl(),
                "--initial-advertise-peer-urls=" + plain.peerUrl(),
                "--initial-cluster=" + plain.initialCluster())
            .map(flag -> flag.replace("http:", "https:"))
            .toList());
  }

  /** Counts in the JDK's log, whose lines name their threads. */
  private static long renewalsSinceTheLastHandshake(ServerProcess server, String thread)
      throws IOException {
    String log = Files.readString(server.logFile(), StandardCharsets.ISO_8859_1);
    return log.substring(log.lastIndexOf("ClientHello"))
        .lines()
        .filter(line -> line.contains(thread) && line.contains("Consuming KeyUpdate"))
        .count();
  }

  private ProgramRunner.Result logIn(ServerProcess server) throws Exception {
    List<String> ctl = Product.ETCD.tool("ctl");
    assertThat(run(ctl, server, "", "user add root:secret").exit()).isZero();
    assertThat(run(ctl, server, "", "auth enable").exit()).isZero();
    return run(ctl, server, "", "--user=root:secret --dial-timeout=10s put k v");
  }

  @Test
  void firstHandshakeAndLoginNeedNoFilesOfJava() throws Exception {
    String home = System.getProperty("java.home");
    Path link = Files.createSymbolicLink(folder.resolve("java"), Path.of(home));
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_JAVA=" + home));
    command.addAll(withOptions("-Djava.home=" + link, Servers.underTest()));
    var own = new TestAuthority("ca").issue(folder.resolve("own"), "server", "127.0.0.1");
    try (ServerProcess server =
        ServerProcess.start(
            command,
            folder,
            List.of(
                "--log-level=debug",
                "--cert-file",
                own.certificate().toString(),
                "--key-file=" + own.key()))) {
      server.awaitLog("loaded the cryptography");
      Files.delete(link);
      assertThat(logIn(server).output()).isEqualTo("OK\n");
    }
  }

  @Test
  void memberThatCannotLoadCodeForACallExits() throws Exception {
    try (ServerProcess server =
        ServerProcess.start(
            withOptions(security("crypto.policy=removed"), Servers.underTest()),
            folder,
            List.of())) {
      assertThat(logIn(server).exit()).isNotZero();
      await().until(() -> !server.isAlive());
      assertThat(server.logTail()).contains("cannot load code; exiting");
    }
  }
}
