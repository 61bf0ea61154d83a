package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import io.quorate.flags.Flag;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.MemberGoneException;
import io.quorate.platform.files.UnixListener;
import io.quorate.server.Serve.ExitStatus;
import io.quorate.server.Signals.Signal;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.ServerConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ServeTest {
  private static final String ANY_PORT = "--listen-client-urls=http://127.0.0.1:0";
  private static final String ADVERTISED = "--advertise-client-urls=http://127.0.0.1:1";

  @TempDir Path dir;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final CompletableFuture<Signal> stop = new CompletableFuture<>();
  private final AtomicReference<FakeRunningMember> member = new AtomicReference<>();

  @AfterEach
  void restoreLogging() {
    System.clearProperty("quorate.conf");
    for (String configured : List.of("io.quorate.server", "io.quorate.net.peer")) {
      ((Logger) LoggerFactory.getLogger(configured)).setLevel(null);
    }
    Logs.configure(
        new ServerConfig.Logging(ServerConfig.LogLevel.WARN, ServerConfig.LogFormat.CONSOLE),
        System.err);
  }

  private CompletableFuture<ExitStatus> start(Map<String, String> env, String... args) {
    MemberStarter starter =
        request -> {
          FakeRunningMember made = new FakeRunningMember(request);
          member.set(made);
          return made;
        };
    Serve serve =
        new Serve(
            starter,
            new Serve.ProcessContext(env, dir, new PrintStream(out), new PrintStream(err), stop));
    return CompletableFuture.supplyAsync(() -> serve.run(List.of(args)));
  }

  private ExitStatus run(String... args) {
    return start(Map.of(), args).join();
  }

  private String errText() {
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void logsReadyOnlyOnceTheMemberIsReady() {
    CompletableFuture<ExitStatus> end = start(Map.of(), ANY_PORT, ADVERTISED);
    await().until(() -> errText().contains("starting a member"));
    await().until(() -> member.get() != null);
    assertThat(errText()).doesNotContain("ready to serve", "SERVING", "insecurely");
    member.get().ready.complete(null);
    await().until(() -> errText().contains("\"msg\":\"ready to serve client requests\""));
    int port = ((InetSocketAddress) member.get().clientAddresses().get(0)).getPort();
    assertThat(errText()).contains("\"client-addresses\":[\"127.0.0.1:" + port + "\"]");
    await().until(() -> errText().contains("insecurely"));
    assertThat(errText())
        .contains(
            "\"grpc service status changed\",\"service\":\"\",\"status\":\"SERVING\"",
            "\"serving client traffic insecurely; this is strongly discouraged!\","
                + "\"traffic\":\"grpc+http\",\"address\":\"127.0.0.1:"
                + port
                + "\"");
    stop.complete(Signal.TERM);
    assertThat(end.join().signal()).contains(Signal.TERM);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the sockets of systemd")
  void serviceManagerLearnsOfReadinessAndStop() throws Exception {
    String path = dir.resolve("notify").toString();
    try (UnixListener socket = new UnixListener(path)) {
      CompletableFuture<ExitStatus> end =
          start(Map.of("NOTIFY_SOCKET", path), ANY_PORT, ADVERTISED);
      await().until(() -> member.get() != null);
      member.get().ready.complete(null);
      assertThat(socket.receive()).isEqualTo("READY=1");
      stop.complete(Signal.TERM);
      assertThat(socket.receive()).isEqualTo("STOPPING=1");
      end.join();
    }
  }

  @Test
  void stopsTheMemberAndFreesTheDirectoryOnASignal() throws Exception {
    CompletableFuture<ExitStatus> end = start(Map.of(), ANY_PORT, ADVERTISED, "--name=n");
    await().until(() -> member.get() != null);
    stop.complete(Signal.INT);
    assertThat(end.join().exitCode()).isEqualTo(130);
    assertThat(member.get().stopped).isDone();
    assertThat(errText()).contains("\"signal\":\"interrupt\"");
    DataDir.open(dir.resolve("n.quorate")).close();
  }

  @Test
  void endsWithOneLineWhenTheMemberFails() throws Exception {
    CompletableFuture<ExitStatus> end = start(Map.of(), ANY_PORT, ADVERTISED);
    await().until(() -> member.get() != null);
    member.get().failed.complete(new IllegalStateException("the disk is gone"));
    assertThat(end.join()).isEqualTo(ExitStatus.exit(1));
    assertThat(errText())
        .contains("\"level\":\"fatal\"")
        .contains("\"msg\":\"stopped by a failure\"")
        .contains("the disk is gone");
    assertThat(member.get().stopped).isDone();
    DataDir.open(dir.resolve("default.quorate")).close();
  }

  @Test
  void logsInEtcdsWordsThatItWasRemoved() {
    CompletableFuture<ExitStatus> end = start(Map.of(), ANY_PORT, ADVERTISED);
    await().until(() -> member.get() != null);
    member.get().failed.complete(MemberGoneException.removed());
    end.join();
    assertThat(errText())
        .contains(
            "\"msg\":\"server error\","
                + "\"error\":\"the member has been permanently removed from the cluster\"");
  }

  @Test
  void keepsTheIdOfTheFirstStart() {
    stop.complete(Signal.TERM);
    run(ANY_PORT, ADVERTISED);
    MemberIdentity first = identity();
    assertThat(member.get().request.startMode()).isInstanceOf(StartMode.NewCluster.class);
    run(ANY_PORT, ADVERTISED, "--initial-cluster-token=other", "--initial-cluster-state=existing");
    assertThat(member.get().request.startMode()).isInstanceOf(StartMode.Restart.class);
    assertThat(identity()).isEqualTo(first);
  }

  private MemberIdentity identity() {
    return member.get().request.startMode().identity().orElseThrow();
  }

  @Test
  void keepsTheInitialMembersWhateverLaterFlagsSay() {
    stop.complete(Signal.TERM);
    run(ANY_PORT, ADVERTISED, "--initial-cluster=default=http://localhost:2380,b=http://b:1");
    assertThat(member.get().request.startMode())
        .isInstanceOfSatisfying(
            StartMode.NewCluster.class,
            found ->
                assertThat(found.owner().initialMembers())
                    .extracting(MemberIdentity.InitialMember::name)
                    .containsExactlyInAnyOrder("default", "b"));
    DataDir.Owner owner = ((StartMode.NewCluster) member.get().request.startMode()).owner();
    run(ANY_PORT, ADVERTISED, "--initial-cluster=default=http://c:1,d=http://d:1,e=http://e:1");
    assertThat(member.get().request.startMode()).isEqualTo(new StartMode.Restart(owner, false));
  }

  @Test
  void memberThatJoinsGetsItsIdFromTheClusterAndKeepsIt() {
    stop.complete(Signal.TERM);
    String[] args = {
      ANY_PORT,
      ADVERTISED,
      "--initial-cluster=default=http://localhost:2380,b=http://b:1",
      "--initial-cluster-state=existing"
    };
    run(args);
    assertThat(member.get().request.startMode())
        .isInstanceOfSatisfying(
            StartMode.ExistingCluster.class,
            join -> {
              assertThat(join.name()).isEqualTo("default");
              assertThat(join.cluster()).containsOnlyKeys("b", "default");
            });
    assertThat(announced())
        .contains("\"member-initialized\":false")
        .doesNotContain("member-id")
        .doesNotContain("cluster-id");
    err.reset();
    run(args);
    assertThat(identity())
        .isEqualTo(
            new MemberIdentity(
                FakeRunningMember.JOINED_CLUSTER, FakeRunningMember.JOINED, "default"));
    assertThat(announced())
        .contains("\"member-initialized\":true")
        .contains("\"member-id\":\"4d\",\"cluster-id\":\"7\"");
  }

  private String announced() {
    return errText().lines().filter(line -> line.contains("starting a member")).findAny().get();
  }

  @Test
  void refusalByPeersLeavesTheDirectoryUninitialized() throws Exception {
    MemberStarter refusing =
        request -> {
          throw new StartException("member 1 has already been bootstrapped");
        };
    Serve serve =
        new Serve(
            refusing,
            new Serve.ProcessContext(
                Map.of(), dir, new PrintStream(out), new PrintStream(err), stop));
    assertThat(serve.run(List.of(ANY_PORT, ADVERTISED))).isEqualTo(ExitStatus.exit(1));
    assertThat(DataDirLayout.isInitialized(dir.resolve("default.quorate"))).isFalse();
    stop.complete(Signal.TERM);
    run(ANY_PORT, ADVERTISED);
    assertThat(member.get().request.startMode()).isInstanceOf(StartMode.NewCluster.class);
  }

  @Test
  void unreachablePeersLeaveTheDirectoryUninitialized() {
    stop.complete(Signal.TERM);
    Serve serve =
        new Serve(
            Serve.memberServer(),
            new Serve.ProcessContext(
                Map.of(), dir, new PrintStream(out), new PrintStream(err), stop));
    String two = "--initial-cluster=default=http://localhost:2380,b=http://127.0.0.1:1";
    serve.run(List.of(ANY_PORT, ADVERTISED, two, "--initial-cluster-state=existing"));
    assertThat(errText()).contains("received signal; shutting down");
    assertThat(DataDirLayout.isInitialized(dir.resolve("default.quorate"))).isFalse();
  }

  @Test
  void refusesTheDirectoryOfAnotherMember() throws Exception {
    stop.complete(Signal.TERM);
    run(ANY_PORT, ADVERTISED, "--data-dir=d");
    // A real member would have begun its log.
    Files.createFile(Files.createDirectories(dir.resolve("d/member/journal")).resolve("1.log"));
    ExitStatus outcome =
        run(
            ANY_PORT,
            ADVERTISED,
            "--data-dir=d",
            "--name=b",
            "--initial-cluster=a=http://127.0.0.1:8,b=http://127.0.0.1:9",
            "--initial-advertise-peer-urls=http://127.0.0.1:9");
    assertThat(outcome).isEqualTo(ExitStatus.exit(1));
    assertThat(errText()).contains("belongs to member \\\"default\\\"");
  }

  @Test
  void refusedInitialClusterLeavesNoDirectory() {
    assertThat(run("--initial-cluster=a=http://127.0.0.1:1")).isEqualTo(ExitStatus.exit(1));
    assertThat(errText())
        .contains("\"level\":\"fatal\"")
        .contains("\"error\":\"couldn't find local name \\\"default\\\"");
    assertThat(dir.resolve("default.quorate")).doesNotExist();
  }

  @Test
  void contradictoryFlagsAreLogged() {
    assertThat(run(ANY_PORT)).isEqualTo(ExitStatus.exit(1));
    assertThat(errText().lines().reduce((a, b) -> b).orElse(""))
        .startsWith("{\"level\":\"warn\"")
        .contains("\"msg\":\"failed to verify flags\"")
        .contains("--advertise-client-urls is required");
  }

  @Test
  void refusalIsPrintedEvenWhenTheLogIsOff() {
    assertThat(run(ANY_PORT, "--log-level=fatal")).isEqualTo(ExitStatus.exit(1));
    assertThat(errText().lines()).hasSize(1);
  }

  @Test
  void malformedFlagsAreAPlainLineAndExitCode2() {
    assertThat(run("--foo")).isEqualTo(ExitStatus.exit(2));
    assertThat(errText()).startsWith("flag provided but not defined: -foo\n");
  }

  @Test
  void helpListsEveryAcceptedFlagWithItsDefault() {
    assertThat(run("--help")).isEqualTo(ExitStatus.exit(0));
    String help = out.toString(StandardCharsets.UTF_8);
    for (Flag flag : Flag.values()) {
      boolean own = flag.support() == Flag.Support.QUORATE_ONLY;
      boolean accepted =
          own
              || flag.support() == Flag.Support.SUPPORTED
              || flag.support() == Flag.Support.WITHOUT_EFFECT;
      String preset = flag.key().equals("data-dir") ? "${name}.quorate" : flag.defaultValue();
      assertThat(help.contains("  --" + flag.key() + " '" + preset + "'\n"))
          .as(flag.key())
          .isEqualTo(accepted);
      assertThat(help.contains("  --" + flag.key() + " '" + preset + "'\n        Not in etcd: "))
          .as(flag.key())
          .isEqualTo(own);
    }
  }

  @Test
  void versionNamesEtcdFirst() throws Exception {
    assertThat(run("--name=a", "--version")).isEqualTo(ExitStatus.exit(0));
    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            "etcd Version: " + Version.ETCD + "\nQuorate Version: " + Version.QUORATE + "\n");
    assertThat(Files.readString(Path.of("pom.xml")))
        .contains("<artifactId>quorate</artifactId>\n  <version>" + Version.QUORATE + "</version>");
  }

  @Test
  void fileReplacesFlagsAndVariables() throws Exception {
    stop.complete(Signal.TERM);
    Files.writeString(
        dir.resolve("c.yaml"), "name: filed\nlisten-client-urls: http://127.0.0.1:0\n");
    ExitStatus outcome =
        start(Map.of("ETCD_CONFIG_FILE", "c.yaml", "ETCD_DATA_DIR", "x"), "--name=flagged").join();
    assertThat(outcome.exitCode()).isEqualTo(143);
    assertThat(member.get().request.config().name()).isEqualTo("filed");
    assertThat(dir.resolve("filed.quorate/member/identity")).exists();
  }

  @Test
  void warnsOfUnknownVariables() {
    stop.complete(Signal.TERM);
    start(Map.of("ETCD_FOO", "x"), ANY_PORT, ADVERTISED).join();
    assertThat(errText())
        .contains("\"msg\":\"unrecognized environment variable\"")
        .contains("ETCD_FOO=x");
  }

  @Test
  void logsToAllOutputs() throws Exception {
    stop.complete(Signal.TERM);
    run(ANY_PORT, ADVERTISED, "--log-outputs=stdout,a.log," + dir.resolve("b.log"));
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("starting a member");
    assertThat(errText()).isEmpty();
    run(ANY_PORT, ADVERTISED, "--log-outputs=a.log");
    assertThat(Files.readString(dir.resolve("a.log"))).containsPattern("(?s)stopped.*stopped");
    assertThat(Files.readString(dir.resolve("b.log"))).contains("\"msg\":\"stopped\"");
  }

  @Test
  void rotatesTheLogFile() throws Exception {
    stop.complete(Signal.TERM);
    Files.write(dir.resolve("a.log"), new byte[1 << 20]);
    run(
        ANY_PORT,
        ADVERTISED,
        "--log-outputs=a.log,stderr",
        "--enable-log-rotation",
        "--log-rotation-config-json={\"maxsize\": 1}");
    assertThat(Files.readString(dir.resolve("a.log"))).startsWith("{").contains("\"stopped\"");
  }

  @Test
  void refusesRotationsThatEtcdRefuses() {
    String on = "--enable-log-rotation";
    String file = "--log-outputs=a.log";
    run(on);
    assertThat(errText()).contains("--log-outputs requires a single file path when");
    run(on, file, "--log-rotation-config-json=x");
    assertThat(errText()).contains("improperly formatted log rotation config: ");
    run(on, file, "--log-rotation-config-json={\"maxsize\":true}");
    assertThat(errText()).contains("invalid log rotation config: maxsize is true");
  }

  @Test
  void refusesOutputsThatEtcdRefuses() {
    assertThat(run("--log-outputs=default,stderr").exitCode()).isEqualTo(1);
    assertThat(errText()).contains("multi logoutput for \\\"default\\\" is not supported yet");
    assertThat(run("--log-outputs=systemd/journal,stderr").exitCode()).isEqualTo(1);
    assertThat(errText()).contains("values ([\\\"stderr\\\" \\\"systemd/journal\\\"]) are");
    assertThat(run("--log-outputs=no/a").exitCode()).isEqualTo(1);
    assertThat(errText()).contains("open sink \\\"no/a\\\": open no/a: no such file or directory");
  }

  private void writeConf(String name, String text) throws IOException {
    System.setProperty("quorate.conf", dir.toString());
    Files.writeString(dir.resolve(name), text);
    stop.complete(Signal.TERM);
  }

  @Test
  void passesApplicationConfToTheMember() throws IOException {
    writeConf("application.conf", "pekko.loglevel = OFF");
    run(ANY_PORT, ADVERTISED);
    assertThat(member.get().request.overrides().getString("pekko.loglevel")).isEqualTo("OFF");
  }

  @Test
  void discoveryFindsItsEndpointsInApplicationConf() throws IOException {
    writeConf(
        "application.conf",
        "pekko.discovery.config.services.q.endpoints = [{host = \"127.0.0.1\", port = 1},"
            + " {host = \"127.0.0.2\", port = 2}]");
    run(
        ANY_PORT,
        ADVERTISED,
        "--initial-advertise-peer-urls=http://127.0.0.1:1",
        "--discovery-method=config",
        "--discovery-service=q",
        "--discovery-size=2");
    assertThat(member.get().request.config().bootstrap().initialCluster()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"application.conf", "logback.xml"})
  void refusesAMalformedFileInOneLine(String name) throws IOException {
    writeConf(name, "{ <");
    assertThat(run(ANY_PORT, ADVERTISED, "--log-level=warn").exitCode()).isEqualTo(1);
    assertThat(errText()).hasLineCount(1).contains("invalid configuration: " + dir.resolve(name));
    assertThat(member.get()).isNull();
  }

  @Test
  void logbackXmlSetsLevelsAndKeepsTheOutputsOfTheFlags() throws IOException {
    writeConf(
        "logback.xml",
        "<configuration><logger name='io.quorate.server' level='INFO'/></configuration>");
    run(ANY_PORT, ADVERTISED, "--log-level=error");
    assertThat(errText()).contains("\"msg\":\"starting a member\"");
  }

  @Test
  void anAppenderOfLogbackXmlReplacesTheOutputsOfTheFlags() throws IOException {
    Path log = dir.resolve("own.log");
    writeConf(
        "logback.xml",
        Files.readString(Path.of("conf/logback.xml.example"))
            .replace("ConsoleAppender", "FileAppender")
            .replace("<target>System.err</target>", "<file>" + log + "</file>")
            .replace(">JSON<", ">CONSOLE<"));
    run(ANY_PORT, ADVERTISED);
    assertThat(errText()).isEmpty();
    assertThat(log).content().contains("\tinfo\tserver.Serve\tstarting a member\t");
  }

  @Test
  void logsColumnsWhenAsked() {
    stop.complete(Signal.TERM);
    run(ANY_PORT, ADVERTISED, "--log-format=console");
    assertThat(errText()).contains("\tinfo\tserver.Serve\tstarting a member\t{\"quorate-version\"");
  }
}
