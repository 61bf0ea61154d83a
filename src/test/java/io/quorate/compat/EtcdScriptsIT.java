package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.etcd.DefragmentRequest;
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
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What unit files, start scripts and backup scripts expect of etcd, on Quorate and on etcd. */
@Tag("clusters")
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
    return servers.get(0);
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
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    }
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
}
