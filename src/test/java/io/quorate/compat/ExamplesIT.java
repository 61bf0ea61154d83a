package io.quorate.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Builds the projects in {@code examples} outside this tree, with a local repository that has only
 * the artifacts of this build. They then run as processes against one cluster, and are never
 * restarted.
 */
@Tag("artifacts")
class ExamplesIT {
  private static final String QUORATE = Path.of("bin/quorate").toAbsolutePath().toString();
  private static final String JAVA = System.getProperty("java.home") + "/bin/java";

  /** How many keys the examples keep alive under each prefix. */
  private static final Map<String, Integer> CLAIMS =
      Map.of(
          "scheduler/instances/",
          1,
          "pekko/services/",
          2,
          "pekko/leases/",
          1,
          "service/leader/",
          1);

  @TempDir static Path folder;
  private static LocalRepository repository;

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Process> processes = new ArrayList<>();
  private List<ServerProcess> members = List.of();
  private URI service;
  private int schedulerChars;

  @BeforeAll
  static void build() throws Exception {
    repository = LocalRepository.create(folder);
    for (String example : ExampleProjectsTest.NAMES) {
      Path copy = ThirdPartyClientsIT.copyOf(Path.of("examples", example), folder.resolve(example));
      assertThat(repository.maven(copy, "package"))
          .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0\\R");
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    members.forEach(ServerProcess::close);
  }

  /** The report must name the evidence of each bug. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Txn.when(held.guard()) | Txn.when() | a former holder | it had held scheduler/shards/
          if (!work( | await(job.ack()); if (!work( | jobs that never ran | comparison failed
          settings.get(PRICE).orElse(0L) | 1 | at a stale | put scheduler/settings/price = 2
          """)
  void chaosTestOfTheSchedulerFindsItsBugs(
      String right, String wrong, String failure, String evidence, @TempDir Path temporary)
      throws Exception {
    Path copy =
        ThirdPartyClientsIT.copyOf(Path.of("examples/scheduler"), temporary.resolve("copy"));
    Path source = copy.resolve("src/main/java/example/Scheduler.java");
    Files.writeString(source, Files.readString(source).replace(right, wrong));
    String output =
        repository.maven(
            copy, "test", "-Dmaven.test.failure.ignore", "-DargLine=-Djava.io.tmpdir=" + temporary);
    assertThat(output).contains(failure);
    try (Stream<Path> reports =
        Files.find(temporary, 2, (file, _) -> file.endsWith("report.html"))) {
      assertThat(reports.findFirst().orElseThrow()).content().contains(failure, evidence);
    }
  }

  @Test
  void examplesOutliveTheLeaderAndARestore() throws Exception {
    members = ServerProcess.cluster(3, Servers.underTest(), folder, List.of());
    ServerProcess.startAll(members);
    String endpoints =
        members.stream().map(ServerProcess::endpoint).collect(Collectors.joining(","));
    try (Client client = Client.at(endpoints).open()) {
      startExamples(endpoints);
      setGreeting("saved");
      awaitGreeting("saved");
      Set<Long> savedLeases = awaitClaims(client, Set.of());
      ServerProcess leader = leader();
      run(folder, QUORATE, "utl", "snapshot", "save", "saved.db", "--endpoints", leader.endpoint());

      leader.kill();
      setGreeting("later");
      awaitGreeting("later");
      awaitClaims(client, Set.of());

      // The snapshot has the keys of the examples too, but nobody renews their leases any more.
      restore("saved.db");
      awaitClaims(client, savedLeases);
      awaitGreeting("saved");
      setGreeting("restored");
      awaitGreeting("restored");
    }
    assertThat(processes).allMatch(Process::isAlive);
  }

  private void startExamples(String endpoints) throws IOException {
    List<Integer> ports = FreePorts.find(3);
    start("scheduler", Map.of(), endpoints, "alice");
    for (int port : ports.subList(0, 2)) {
      start("pekko", Map.of("QUORATE_ENDPOINTS", endpoints, "MANAGEMENT_PORT", "" + port));
    }
    service = URI.create("http://127.0.0.1:" + ports.get(2));
    String port = "--server.port=" + service.getPort();
    start("spring", Map.of(), "--quorate.client.endpoints=" + endpoints, port);
  }

  /** The processes of one example append to the same log. */
  private void start(String example, Map<String, String> environment, String... arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(JAVA, "-XX:TieredStopAtLevel=1", "-jar", "target/" + example + ".jar"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.resolve(example).toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile(example).toFile()));
    builder.environment().putAll(environment);
    processes.add(builder.start());
  }

  /** Waits until each example shows the greeting anew, and the service is healthy and leads. */
  private void awaitGreeting(String greeting) throws IOException {
    await().pollInterval(Duration.ofSeconds(1)).until(() -> hasRunJob(greeting));
    awaitOutput("pekko", "the singleton says " + greeting);
    awaitService(() -> {
      assertThat(get("/flags/greeting")).isEqualTo(greeting);
      assertThat(get("/leader")).isEqualTo("true");
      assertThat(get("/actuator/health")).contains("\"members\":3").doesNotContain("DOWN");
    });
  }

  /** Submits another job with this name, unless the scheduler has run one since the last check. */
  private boolean hasRunJob(String job) throws IOException {
    String log = log("scheduler");
    if (log.substring(schedulerChars).contains("ran " + job)) {
      schedulerChars = log.length();
      return true;
    }
    processes.getFirst().outputWriter().append(job).append('\n').flush();
    return false;
  }

  private static void awaitService(ThrowingRunnable assertion) throws IOException {
    try {
      await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(assertion);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(log("spring"), e);
    }
  }

  private static void awaitOutput(String example, String text) throws IOException {
    String before = log(example);
    await()
        .untilAsserted(
            () -> assertThat(log(example).substring(before.length())).as(before).contains(text));
  }

  /** Waits until the examples have all their keys, none with a former lease; returns the leases. */
  private static Set<Long> awaitClaims(Client client, Set<Long> former) {
    Set<Long> leases = new HashSet<>();
    CLAIMS.forEach((prefix, count) ->
        await("keys under " + prefix)
            .ignoreExceptionsInstanceOf(ClientException.class)
            .until(
                () -> client.blocking().range(Range.prefix(prefix)).kvs(),
                kvs ->
                    kvs.size() == count
                        && kvs.stream().map(KeyValue::lease).noneMatch(former::contains))
            .forEach(kv -> leases.add(kv.lease())));
    return leases;
  }

  /** Writes through the service. During an election that may fail, and is safe to repeat. */
  private void setGreeting(String greeting) throws IOException {
    HttpRequest put =
        HttpRequest.newBuilder(service.resolve("/flags/greeting"))
            .header("Content-Type", "text/plain")
            .PUT(BodyPublishers.ofString(greeting))
            .build();
    awaitService(
        () -> assertThat(http.send(put, BodyHandlers.discarding()).statusCode()).isEqualTo(200));
  }

  private ServerProcess leader() {
    return await()
        .until(
            () -> members.stream().filter(ExamplesIT::isLeader).toList(),
            leaders -> leaders.size() == 1)
        .get(0);
  }

  private static boolean isLeader(ServerProcess member) {
    try (Client client =
        Client.at(member.clientUrl()).withoutMemberSync().callTimeout(WaitLimit.MAX).open()) {
      return Stages.get(client.maintenance().status()).isLeader();
    }
  }

  private void restore(String snapshot) throws Exception {
    members.forEach(ServerProcess::close);
    for (ServerProcess member : members) {
      Files.move(member.dataDir(), member.dataDir().resolveSibling("former"));
      run(
          folder,
          QUORATE,
          "utl",
          "snapshot",
          "restore",
          snapshot,
          "--data-dir=" + member.dataDir(),
          "--name=" + member.name(),
          "--initial-cluster=" + member.initialCluster(),
          "--initial-advertise-peer-urls=" + member.peerUrl());
    }
    ServerProcess.startAll(members);
  }

  private String get(String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(service.resolve(path)).build();
    return http.send(request, BodyHandlers.ofString()).body();
  }

  private static Path logFile(String example) {
    return folder.resolve(example + ".log");
  }

  private static String log(String example) throws IOException {
    return new String(Files.readAllBytes(logFile(example)), UTF_8);
  }

  /** Returns the output of a command that succeeds. */
  private static String run(Path in, String... command) throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(List.of(command), in, folder.resolve("output"), "", WaitLimit.MAX);
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }
}
