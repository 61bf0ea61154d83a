package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.ReleasedData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.OlderEtcd;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Set-ups in which Quorate replaces some of etcd's programs, and the others stay. */
@Tag("etcd")
class EtcdSetupsIT {
  private static final String OWN_FLAGS =
      "--name $NAME --initial-cluster $NAME=$PEER --initial-advertise-peer-urls $PEER";

  /** Prints what must be equal before and after a restore. */
  private static final String STATE =
      """
      export ETCDCTL_USER=root:secret
      state() {
        etcdctl endpoint hashkv
        etcdctl get --prefix '' -w fields | grep -vE 'ClusterID|MemberID|RaftTerm' | cksum
        etcdctl lease timetolive $(etcdctl lease list | tail -n 1) --keys | sed 's/remaining[^,]*//'
        etcdctl user get root
        etcdctl role get reader
        etcdctl auth status
        etcdctl alarm list
      }
      """;

  @TempDir Path folder;
  private final List<ServerProcess> servers = new ArrayList<>();
  private ServerProcess member;

  /** In scripts, {@code ./etcdutl} is Quorate, and {@code etcdutl} is etcd's program. */
  @BeforeEach
  void link() throws IOException {
    for (String name : List.of("etcd", "etcdctl", "etcdutl", "quorate")) {
      Files.createSymbolicLink(
          folder.resolve(name), Path.of(Servers.underTest().get(0)).toAbsolutePath());
    }
    member = ServerProcess.cluster(1, Servers.etcd(), folder, List.of()).get(0);
  }

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  private List<String> shell(String script) {
    return List.of(
        "env",
        "PATH="
            + Servers.etcdProgram("etcd").toAbsolutePath().getParent()
            + ":"
            + System.getenv("PATH"),
        "ETCDCTL_ENDPOINTS=" + member.endpoint(),
        "ETCDCTL_COMMAND_TIMEOUT=60s",
        "ETCDCTL_DIAL_TIMEOUT=60s",
        "D=" + member.dataDir(),
        "NAME=" + member.name(),
        "PEER=" + member.peerUrl(),
        "sh",
        "-euxc",
        "cd \"$0\"; " + script,
        folder.toString());
  }

  private ServerProcess start(String program, String... flags) {
    ServerProcess server =
        member.withCommand(shell("exec " + program + " \"$@\"")).withFlags(List.of(flags));
    servers.add(server);
    server.start();
    return server;
  }

  private void script(String text) throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(
            shell(text),
            folder,
            Files.createTempFile(folder, "out", ""),
            "",
            Duration.ofMinutes(2));
    assertThat(result.exit()).as(result.output()).isZero();
  }

  private void assertHas(String key) {
    assertThat(GrpcCalls.range(member, key, false).getKvsCount()).as(key).isOne();
  }

  @Test
  void withoutADataDirOnlyTheNameEtcdTakesTheDataOfEtcd() throws Exception {
    ServerProcess server = start("etcd", "--data-dir=");
    script("etcdctl put old v");
    server.terminate();
    script("find $NAME.etcd -type f | sort | xargs cksum > before");
    assertThatThrownBy(() -> start("./quorate serve", "--data-dir="))
        .hasMessageContaining(".etcd has data");
    script("find $NAME.etcd -type f | sort | xargs cksum | cmp before; test ! -e $NAME.quorate");
    server = start("./etcd", "--data-dir=");
    script("etcdctl put new v; test ! -e $NAME.quorate");
    server.kill();
    start("./etcd", "--data-dir=");
    assertHas("old");
    assertHas("new");
  }

  @Test
  void aRestoreScriptFindsTheDefaultDirectoryOfEtcd() throws Exception {
    ServerProcess server = start("etcd");
    script("etcdctl put k v; etcdctl snapshot save snapshot.db");
    server.kill();
    script(
        """
        rm -r $D/member
        ./etcdutl snapshot restore snapshot.db
        cp -rf default.etcd/member $D/
        test ! -L default.etcd -a ! -e default.quorate
        """);
    start("./etcd");
    assertHas("k");
  }

  @Test
  void aBackupJobChecksItsSnapshotAndEtcdServesIt() throws Exception {
    ServerProcess server = start("./etcd", "--bcrypt-cost=4");
    try (EtcdClient client = new EtcdClient(member.endpoint())) {
      for (int i = 0; i < 300; i++) {
        client.call(EtcdClient.PUT, GrpcCalls.putRequest("k" + i % 200, "v".repeat(i * i / 4)));
      }
    }
    script(
        """
        etcdctl del --prefix k1
        etcdctl compact --physical 250
        etcdctl put leased v --lease $(etcdctl lease grant 3600 | cut -d ' ' -f 2)
        etcdctl role add reader
        etcdctl role grant-permission reader read a b
        etcdctl user add root:secret
        etcdctl auth enable
        %s
        state > before
        etcdctl snapshot save backup.db
        etcdutl snapshot status backup.db -w json > status
        grep '"revision":303,' status
        ./etcdutl snapshot status backup.db -w json | diff status -
        ./etcdctl snapshot save ours.db
        etcdutl snapshot status ours.db
        """
            .formatted(STATE));
    server.kill();
    script("rm -r $D; etcdutl snapshot restore backup.db --data-dir $D " + OWN_FLAGS);
    start("etcd");
    script(
        STATE
            + """
            state | diff before -
            etcdctl del --prefix k
            etcdctl compact --physical 304
            etcdctl snapshot save later.db
            etcdutl snapshot status later.db -w json > status
            ./etcdutl snapshot status later.db -w json | diff status -
            """);
  }

  /**
   * The lease has a TTL of 1,000,000,000 s, and a checkpoint 300 s below. Null is the newest etcd.
   */
  @ParameterizedTest
  @NullSource
  @EnumSource(names = {"V3_5_EARLY", "V3_5", "V3_6"})
  void aLeaseHasItsFullTtlOnEtcdAndAfterTheNextTakeover(@Nullable OlderEtcd older)
      throws Exception {
    String etcd = older == null ? "etcd" : "'" + older.program("etcd") + "'";
    String etcdutl = older == null ? "etcdutl" : "'" + older.program("etcdutl") + "'";
    String restore = " snapshot restore backup.db --data-dir $D " + OWN_FLAGS;
    String read =
        """
        lease=$(etcdctl lease list | tail -n 1)
        left=$(etcdctl lease timetolive $lease -w fields | sed -n 's/^"TTL" : //p')
        etcdctl get --prefix '' -w fields | grep -vE 'ClusterID|MemberID|RaftTerm' > keys
        """;
    ReleasedData.AT_6BCEE727.unzip("stopped.zip", member.dataDir());
    ServerProcess server = start("./etcd");
    script(read + "test $left -lt 999999750; mv keys before; etcdctl snapshot save backup.db");
    server.kill();
    script("rm -r $D; " + etcdutl + restore);
    for (String program : List.of(etcd, "./etcd")) {
      server = start(program);
      script(read + "test $left -gt 999999750; cmp keys before");
      server.terminate();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "./etcd"})
  void aForcedMemberTakesANewNameAndAddress(String program) throws Exception {
    ServerProcess founder = start(program);
    ServerProcess joiner = elsewhere("joiner");
    script("etcdctl put k v; etcdctl member add b-2222 --peer-urls " + joiner.peerUrl());
    member = joiner;
    String both = founder.initialCluster() + ",b-2222=" + member.peerUrl();
    start(
        program, "--name=b-2222", "--initial-cluster=" + both, "--initial-cluster-state=existing");
    assertHas("k");
    servers.forEach(ServerProcess::kill);
    continueAlone(program, "b-4444", joiner.peerUrl());
    member = elsewhere("replacement");
    Files.move(founder.dataDir(), member.dataDir());
    continueAlone(program, "moved", founder.peerUrl());
  }

  private ServerProcess elsewhere(String name) throws IOException {
    return ServerProcess.cluster(
            1, Servers.etcd(), Files.createDirectory(folder.resolve(name)), List.of())
        .get(0);
  }

  private void continueAlone(String program, String name, String listedPeerUrl) throws Exception {
    String cluster = "--initial-cluster=" + name + "=" + member.peerUrl();
    ServerProcess server = start(program, "--force-new-cluster", "--name=" + name, cluster);
    assertHas("k");
    script("etcdctl put more v; etcdctl member list | cut -d , -f 3,4 > members");
    assertThat(folder.resolve("members")).hasContent(" " + name + ", " + listedPeerUrl);
    server.kill();
  }
}
