package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.Product;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What unit files, start scripts and backup scripts expect of etcd, on Quorate and on etcd. */
@Tag("etcd")
class EtcdScriptsIT {
  private static final Duration WITHIN = Duration.ofMinutes(2);

  @TempDir Path folder;
  private final List<ServerProcess> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  /** A server that is not started yet. Its program and {@code etcdutl} are links in the folder. */
  private ServerProcess server(Product product, String... flags) throws IOException {
    for (String name : List.of("etcd", "etcdutl")) {
      Files.createSymbolicLink(
          folder.resolve(name),
          product == Product.QUORATE
              ? Path.of(Servers.underTest().get(0)).toAbsolutePath()
              : Servers.etcdProgram(name));
    }
    List<String> command = List.of(folder.resolve("etcd").toString());
    servers.addAll(ServerProcess.cluster(1, command, folder, List.of(flags)));
    return servers.get(servers.size() - 1);
  }

  /** Runs a script, which has the data directory in {@code D}. */
  private void script(ServerProcess server, String text) throws Exception {
    List<String> line =
        List.of("env", "D=" + server.dataDir(), "PID=" + pid(server), "sh", "-euxc", text);
    ProgramRunner.Result result =
        ProgramRunner.run(line, folder, Files.createTempFile(folder, "out", ""), "", WITHIN);
    assertThat(result.exit()).as(result.output()).isZero();
  }

  private static long pid(ServerProcess server) {
    return server.isAlive() ? server.pid() : 0;
  }

  private static void put(ServerProcess server, String key) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(EtcdClient.PUT, GrpcCalls.putRequest(key, "v"));
    }
  }

  private static void assertHas(ServerProcess server, String key) {
    assertThat(GrpcCalls.range(server, key, false).getKvsCount()).as(key).isOne();
  }

  @ParameterizedTest
  @EnumSource
  void startsAmongOtherFilesAndSurvivesAScriptThatDeletesLeftovers(Product product)
      throws Exception {
    ServerProcess server = server(product, "--max-request-bytes=33554432");
    script(server, "mkdir -p $D/.snapshot $D/wal; cd $D; touch new_member_envs ip .gitkeep");
    server.start();
    put(server, "k");
    if (Files.exists(Path.of("/proc/self/comm"))) {
      script(
          server,
          """
          test "$(cat /proc/$PID/comm)" = etcd
          tr '\\0' '\\n' < /proc/$PID/cmdline | head -n 1 | grep '/etcd$'
          """);
    }
    server.kill();
    script(
        server,
        """
        [ -e $D/member/snap/db ] || [ -d $D/member/wal ] || rm -rf $D/member
        test -s $D/member/snap/db
        ls $D/member/wal/*.wal
        """);
    server.start();
    assertHas(server, "k");
  }

  @ParameterizedTest
  @EnumSource
  void copyOfTheStoreOfARunningMemberIsABackup(Product product) throws Exception {
    ServerProcess server = server(product);
    server.start();
    put(server, "k");
    defragment(server);
    script(server, "cp -a $D/member/snap/db backup");
    server.kill();
    script(
        server,
        """
        rm -r $D
        ./etcdutl snapshot restore backup --skip-hash-check --data-dir $D --name %s \\
          --initial-cluster %s --initial-advertise-peer-urls %s
        test -f $D/member/snap/db -a -d $D/member/wal
        """
            .formatted(server.name(), server.initialCluster(), server.peerUrl()));
    server.start();
    assertHas(server, "k");
  }

  @Test
  void etcdDoesNotStartInTheDirectoryOfQuorateAndLeavesItIntact() throws Exception {
    List<String> etcd = Servers.etcd();
    ServerProcess server = server(Product.QUORATE);
    server.start();
    put(server, "k");
    server.kill();
    script(server, "find $D -type f | sort | xargs cksum > before");
    servers.add(server.withCommand(etcd));
    assertThatThrownBy(servers.get(1)::start).hasMessageContaining("invalid database");
    script(server, "find $D -type f | sort | xargs cksum | cmp before");
    server.start();
    assertHas(server, "k");
  }

  /**
   * What an operator does in {@code member}. {@code $W/old} is an earlier copy of it, {@code
   * $W/snapshot} is as old, and {@code $W/restored} was restored from that.
   */
  private static final List<String> OPERATIONS =
      List.of(
          "mv snap wal $W/safe",
          "mv snap/db $W/safe",
          "mv snap/db $W/safe; cp $W/safe/db snap",
          "mv snap wal $W/safe; cp -a $W/safe/* .",
          "rm -r snap wal",
          "rm -r wal",
          "rm wal/*.wal",
          "rm -r snap",
          "rm -r snap wal; cp -a $W/restored/member/snap $W/restored/member/wal .",
          "cp -a $W/restored/member/snap $W/restored/member/wal .",
          "cp $W/restored/member/snap/db snap",
          "cp $W/snapshot snap/db",
          "rm snap/db; cp $W/snapshot snap/db",
          "cp $W/old/snap/db snap",
          "cp -a $W/old/snap $W/old/wal .",
          "rm -r snap wal; cp -a $W/old/snap $W/old/wal .",
          "cp -a $W/old/. .");

  private static final String REFUSED = "refused";

  @Test
  void afterAnyOperationOnItsFilesAMemberDoesWhatEtcdDoesOrRefuses() throws Exception {
    Path root = folder;
    folder = Files.createDirectory(root.resolve("of-etcd"));
    Map<String, String> ofEtcd = outcomes(Product.ETCD);
    folder = Files.createDirectory(root.resolve("of-quorate"));
    Map<String, String> ours = outcomes(Product.QUORATE);
    assertThat(ours)
        .allSatisfy((done, keys) -> assertThat(keys).as(done).isIn(ofEtcd.get(done), REFUSED))
        .containsEntry("mv snap wal $W/safe; cp -a $W/safe/* .", "[early, late]")
        .containsEntry("cp -a $W/old/. .", "[early]");
  }

  private Map<String, String> outcomes(Product product) throws Exception {
    ServerProcess server = server(product);
    server.start();
    put(server, "early");
    script(
        server,
        "%s --endpoints %s snapshot save snapshot"
            .formatted(Servers.etcdProgram("etcdctl"), server.endpoint()));
    server.terminate();
    script(
        server,
        """
        cp -a $D/member old
        ./etcdutl snapshot restore snapshot --data-dir restored --name %s \\
          --initial-cluster %s --initial-advertise-peer-urls %s
        """
            .formatted(server.name(), server.initialCluster(), server.peerUrl()));
    server.start();
    put(server, "late");
    server.terminate();
    script(server, "mv $D latest");
    Map<String, String> outcomes = new LinkedHashMap<>();
    for (String operation : OPERATIONS) {
      script(
          server,
          "W=$PWD; rm -rf $D safe; mkdir safe; cp -a latest $D; cd $D/member; " + operation);
      outcomes.put(operation, outcome(product, server));
    }
    return outcomes;
  }

  /** The keys that the member serves after a start, or {@link #REFUSED}. */
  private String outcome(Product product, ServerProcess server) throws Exception {
    String moved = "find safe -type f -exec cksum {} + | sort";
    // Opening a store cuts off its unused end.
    String data = "find $D -name '*.log' -o -name '*.wal' | sort | xargs cksum";
    script(server, moved + " > moved; " + data + " > data");
    if (catchThrowable(server::start) != null) {
      if (product == Product.QUORATE) {
        assertThat(server.logTail().lines())
            .last()
            .asString()
            .contains("member/")
            .doesNotContain("Exception");
        script(server, data + " | cmp data");
      }
      return REFUSED;
    }
    List<String> keys =
        Stream.of("early", "late")
            .filter(key -> GrpcCalls.range(server, key, false).getKvsCount() > 0)
            .toList();
    put(server, "more");
    defragment(server);
    server.terminate();
    script(server, moved + " | cmp moved");
    return keys.toString();
  }

  private static void defragment(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    }
  }

  private static void writeMegabytes(ServerProcess server, int count) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      for (int i = 0; i < 2 * count; i++) {
        client.call(EtcdClient.PUT, BulkData.put("large", 500_000));
      }
    }
  }

  @Test
  void startsAfterACopyOntoAnOlderOrANewerDirectory() throws Exception {
    ServerProcess server = server(Product.QUORATE);
    server.start();
    put(server, "k");
    script(server, "tar -C $D -cf early.tar --warning=no-file-changed . || test $? = 1");
    for (int i = 0; i < 3; i++) {
      writeMegabytes(server, 20);
      defragment(server);
    }
    server.terminate();
    script(
        server,
        """
        test ! -e $D/member/journal/00000000000000000001.log
        mv $D latest; mkdir $D; tar -C $D -xf early.tar
        cp -r --remove-destination latest/. $D
        """);
    server.start();
    assertHas(server, "large");
    server.terminate();

    script(server, "tar -C $D -xf early.tar");
    assertThatThrownBy(server::start);
    script(
        server,
        "cd $D; rm $(tail -n 1 %s | sed 's/.* remove //; s/\".*//')".formatted(server.logFile()));
    server.start();
    assertHas(server, "k");
    assertThat(GrpcCalls.range(server, "large", false).getKvsCount()).isZero();
  }
}
