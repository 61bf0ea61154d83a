package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.tools.ctl.CtlMain;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members whose hosts have names as Compose makes them. They are processes, since a JVM reads its
 * file of hosts only at its start.
 */
@Tag("member")
class HostNamesTest {
  private static final List<String> HOSTS = List.of("shop_etcd", "shop_second");

  private final TestAuthority authority = new TestAuthority("shop");
  private final List<Process> processes = new ArrayList<>();
  private List<Integer> ports = List.of();

  @TempDir Path dir;

  @AfterEach
  void stopAll() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void namesWithUnderscoresWorkWithTlsAndTheFleet() throws Exception {
    ports = FreePorts.find(4);
    Files.writeString(dir.resolve("hosts"), "127.0.0.1 " + String.join(" ", HOSTS) + "\n");
    authority.writeTo(dir.resolve("ca.pem"));
    serve(0, "--initial-cluster=m0=" + peerUrl(0));
    awaitLine("m0", "ready to serve client requests");
    assertThat(ctl("member", "add", "m1", "--learner", "--peer-urls=" + peerUrl(1)))
        .contains("m1=" + peerUrl(1));
    // It gives an address where the cluster has a name.
    String own = "https://127.0.0.1:" + ports.get(3);
    serve(
        1, "--initial-cluster=m0=" + peerUrl(0) + ",m1=" + own, "--initial-cluster-state=existing");
    awaitLine("m1", "ready to serve client requests");
    assertThat(ctl("put", "k", "v")).endsWith("OK\n");
    shakeHandsAsGoDoes();
    await()
        .until(() ->
            log("m0").lines().filter(line -> line.contains("reachable in the fleet")).count() >= 2);
  }

  /** Unlike the JDK, Go sends a name with an underscore to the server. */
  private void shakeHandsAsGoDoes() throws IOException {
    TlsContext tls =
        TlsContext.open(
            TestAuthority.mutual(authority.issue(dir.resolve("go"), "go"), dir.resolve("ca.pem")));
    byte[] name = HOSTS.get(0).getBytes(StandardCharsets.US_ASCII);
    try (SSLSocket socket =
        (SSLSocket)
            tls.context(HOSTS.get(0))
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), ports.get(2))) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(
          List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name) {}));
      socket.setSSLParameters(parameters);
      socket.startHandshake();
    }
  }

  private String clientUrl(int member) {
    return "https://" + HOSTS.get(member) + ":" + ports.get(member);
  }

  private String peerUrl(int member) {
    return "https://" + HOSTS.get(member) + ":" + ports.get(2 + member);
  }

  private void serve(int member, String... more) throws IOException {
    String name = "m" + member;
    TlsContext.KeyFiles own = authority.issue(dir.resolve(name), name, HOSTS.get(member));
    List<String> args =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--listen-client-urls=https://127.0.0.1:" + ports.get(member),
                "--advertise-client-urls=" + clientUrl(member),
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--listen-peer-urls=https://127.0.0.1:" + ports.get(2 + member),
                "--initial-advertise-peer-urls=" + peerUrl(member),
                "--peer-cert-file=" + own.certificate(),
                "--peer-key-file=" + own.key(),
                "--peer-trusted-ca-file=ca.pem"));
    args.addAll(List.of(more));
    start(name, Main.class, args);
  }

  private String ctl(String... command) throws Exception {
    List<String> args =
        new ArrayList<>(
            List.of("--endpoints=" + clientUrl(0), "--cacert=ca.pem", "--command-timeout=60s"));
    args.add("--dial-timeout=60s");
    args.addAll(List.of(command));
    start("ctl", CtlMain.class, args).waitFor();
    return log("ctl");
  }

  private Process start(String name, Class<?> main, List<String> args) throws IOException {
    List<String> line =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Djdk.net.hosts.file=hosts",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    line.addAll(args);
    ProcessBuilder builder = new ProcessBuilder(line).directory(dir.toFile());
    builder.environment().clear();
    builder.redirectErrorStream(true).redirectOutput(dir.resolve(name + ".log").toFile());
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private String log(String name) throws IOException {
    return Files.readString(dir.resolve(name + ".log"));
  }

  private void awaitLine(String name, String text) {
    await().untilAsserted(() -> assertThat(log(name)).contains(text));
  }
}
