package io.quorate.compat;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.MemberProgram;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.InternalErrorCheck;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Takes other projects' clients through the faults of one follower, on Quorate and on etcd. They
 * know all members, that follower first. Each makes one call at a time, and prints {@code call NAME
 * BEGIN MILLIS OUTCOME} for it.
 */
@Tag("clients")
class ClientFailoverIT {
  private static final Duration BUILD_WITHIN = Duration.ofMinutes(10);
  private static final Duration FAULT = Duration.ofSeconds(20);
  private static final int WARM_UP_CALLS = 10;
  private static final int CALLS_IN_FLIGHT = 1;
  private static final int BALLAST_PUTS_MAX = 1_000;

  private static final List<String> CALLERS =
      List.of(
          "go-put",
          "go-range-stream",
          "go-member-list",
          "jetcd",
          "pick-first",
          "json",
          "balancer",
          "balancer-redials");

  /** These report once for each stream, after the fault. */
  private static final List<String> STREAMS = List.of("go-watches", "go-leases");

  @TempDir static Path builds;
  @TempDir Path folder;

  enum Fault {
    DISK_FULL,
    DISK_HUNG,
    PARTITION
  }

  private record Call(String client, long beginMillis, long millis, String outcome) {
    boolean isOk() {
      return outcome.equals("ok");
    }
  }

  @BeforeAll
  static void buildClients() throws Exception {
    FaultyDisk.missingHere().ifPresent(why -> Programs.missing("mounts", why));
    build("go", Programs.require("go"), "build -mod=readonly -o clients ./failover");
    build("jetcd", Programs.require("mvn"), "-q -B compile dependency:copy-dependencies");
  }

  private static void build(String name, Path tool, String arguments) throws Exception {
    Path project = ThirdPartyClientsIT.copyOf(name, builds.resolve(name));
    List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
    command.add(0, tool.toString());
    ProgramRunner.Result result =
        ProgramRunner.run(command, project, builds.resolve("output.txt"), "", BUILD_WITHIN);
    assertThat(result.exit()).as(result.output()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void noClientFaresWorseThanWithEtcd(Fault fault) throws Exception {
    List<Call> withEtcd = run(Servers.etcd(), folder.resolve("etcd"), fault);
    List<Call> withQuorate = run(Servers.underTest(), folder.resolve("quorate"), fault);
    SoftAssertions all = new SoftAssertions();
    for (String client : Stream.concat(CALLERS.stream(), STREAMS.stream()).toList()) {
      List<Call> ours = of(client, withQuorate);
      List<Call> theirs = of(client, withEtcd);
      System.out.printf("%-10s %-17s Quorate %s; etcd %s%n", fault, client, row(ours), row(theirs));
      int allowed = failed(theirs).size() + (STREAMS.contains(client) ? 0 : CALLS_IN_FLIGHT);
      all.assertThat(failed(ours)).as(client).hasSizeLessThanOrEqualTo(allowed);
    }
    all.assertAll();
  }

  private static List<Call> of(String client, List<Call> calls) {
    return calls.stream().filter(call -> call.client().equals(client)).toList();
  }

  private static List<Call> failed(List<Call> calls) {
    return calls.stream().filter(call -> !call.isOk()).toList();
  }

  private static String row(List<Call> calls) {
    long slowest = calls.stream().mapToLong(Call::millis).max().orElseThrow();
    return "%3d of %3d failed, slowest %4d ms"
        .formatted(failed(calls).size(), calls.size(), slowest);
  }

  /** The calls that ended after the fault had begun. */
  private static List<Call> run(List<String> program, Path dir, Fault fault) throws Exception {
    try (LocalCluster cluster =
            LocalCluster.create(dir, LocalCluster.Setup.of(MemberProgram.of(program), 3, 0));
        Clients clients = new Clients(dir.resolve("calls.txt"))) {
      cluster.startAll();
      List<MemberProcess> members =
          cluster.members().stream()
              .sorted(Comparator.comparing(ClientFailoverIT::isLeader))
              .toList();
      MemberProcess victim = members.get(0);
      clients.start(members.stream().map(MemberProcess::directEndpoint).collect(joining(",")));
      long begin = System.currentTimeMillis();
      switch (fault) {
        case DISK_FULL -> fill(victim, members.get(2));
        case DISK_HUNG -> victim.disk().freeze(FaultyDisk.STALL_MAX);
        case PARTITION -> {
          for (MemberProcess peer : members.subList(1, 3)) {
            cluster.network().block(victim.name(), peer.name());
            cluster.network().block(peer.name(), victim.name());
          }
        }
      }
      await("the clients to keep running").during(FAULT).until(clients::areRunning);
      cluster.network().heal();
      victim.disk().thaw();
      victim.disk().drain();
      cluster.startAll();
      await().ignoreExceptions().until(() -> !written(victim).isEmpty());
      clients.finish();
      members.forEach(member -> InternalErrorCheck.assertNoneIn(member.logFile()));
      assertThat(written(victim))
          .as("no write is applied twice")
          .allMatch(kv -> kv.getVersion() == 1);
      return clients.calls().stream()
          .filter(call -> call.beginMillis() + call.millis() >= begin)
          .toList();
    }
  }

  private static EtcdClient connect(MemberProcess member) {
    return new EtcdClient(URI.create(member.directEndpoint()).getAuthority());
  }

  private static boolean isLeader(MemberProcess member) {
    try (EtcdClient client = connect(member)) {
      StatusResponse status = client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
      return status.getLeader() == status.getHeader().getMemberId();
    }
  }

  private static List<KeyValue> written(MemberProcess member) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("once/"))
            .setRangeEnd(ByteString.copyFromUtf8("once0"))
            .build();
    try (EtcdClient client = connect(member)) {
      return client.call(EtcdClient.RANGE, all).getKvsList();
    }
  }

  /** Both programs allocate their files ahead, so it takes writes until they notice. */
  private static void fill(MemberProcess victim, MemberProcess leader) throws IOException {
    victim.disk().fill();
    try (EtcdClient client = connect(leader)) {
      for (int i = 0; !Files.readString(victim.logFile()).contains("no space left"); i++) {
        assertThat(i).as("puts until the disk is full").isLessThan(BALLAST_PUTS_MAX);
        client.call(EtcdClient.PUT, BulkData.put("ballast", 200_000));
      }
    }
  }

  /** The processes of the clients and of their balancers, which append to one file. */
  private static final class Clients implements AutoCloseable {
    private final Path output;
    private final List<Process> callers = new ArrayList<>();
    private final List<Process> balancers = new ArrayList<>();

    Clients(Path output) {
      this.output = output;
    }

    void start(String endpoints) throws IOException {
      callers.add(
          launch(builds + "/go/clients", endpoints, balancer(endpoints), balancer(endpoints)));
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      String classes = builds + "/jetcd/target/classes:" + builds + "/jetcd/target/dependency/*";
      callers.add(launch(java, "-cp", classes, "io.quorate.compat.jetcd.Failover", endpoints));
      for (String client : CALLERS) {
        await(client)
            .until(() -> of(client, calls()).stream().filter(Call::isOk).count() >= WARM_UP_CALLS);
      }
    }

    /** Starts a TCP proxy that takes the endpoints in turn, and has no health checks. */
    private String balancer(String endpoints) throws IOException {
      String address = "127.0.0.1:" + FreePorts.find(1).get(0);
      String etcd = Servers.etcdProgram("etcd").toString();
      balancers.add(
          launch(etcd, "gateway", "start", "--listen-addr", address, "--endpoints", endpoints));
      return address;
    }

    private Process launch(String... command) throws IOException {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
          .start();
    }

    List<Call> calls() throws IOException {
      return Files.readAllLines(output).stream()
          .map(line -> line.split(" ", 5))
          .filter(words -> words.length == 5 && words[0].equals("call"))
          .map(w -> new Call(w[1], Long.parseLong(w[2]), Long.parseLong(w[3]), w[4]))
          .toList();
    }

    boolean areRunning() {
      return callers.stream().allMatch(Process::isAlive);
    }

    void finish() throws IOException {
      for (Process caller : callers) {
        caller.getOutputStream().close();
        await().until(() -> !caller.isAlive());
        assertThat(caller.exitValue()).as(Files.readString(output)).isZero();
      }
    }

    @Override
    public void close() {
      callers.forEach(Process::destroyForcibly);
      balancers.forEach(Process::destroyForcibly);
    }
  }
}
