package io.quorate.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.Cluster;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.server.EmbeddedMember;
import io.quorate.server.TestMember;
import io.quorate.server.config.ServerConfig;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.testkit.Stages;
import io.quorate.tools.utl.UtlRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which flags may start a data directory. */
class OwnerCheckTest {
  private static final String A = "http://127.0.0.1:1";
  private static final String B = "http://127.0.0.1:2";
  private static final String BOTH = "--initial-cluster=a=" + A + ",b=" + B;

  @TempDir Path dir;

  private void restore(String... flags) throws Exception {
    Path snapshot = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("f.db"));
    List<String> args = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
    args.add("--data-dir=" + dir.resolve("d"));
    args.addAll(List.of(flags));
    UtlRun.ok(args.toArray(String[]::new));
  }

  private ServerConfig config(String name, String peerUrl, String... flags) throws Exception {
    List<String> own =
        List.of("--data-dir=d", "--name=" + name, "--initial-advertise-peer-urls=" + peerUrl);
    return EmbeddedMember.config(
        List.of(), Stream.concat(own.stream(), Stream.of(flags)).toList(), dir);
  }

  private void check(String name, String peerUrl, String... flags) throws Exception {
    ServerConfig config = config(name, peerUrl, flags);
    try (DataDir dataDir = DataDir.open(config.dataDir())) {
      assertThat(StartMode.of(config, dataDir).identity().orElseThrow().name()).isEqualTo(name);
    }
  }

  @Test
  void aRestoreWithoutFlagsStartsUnderTheNameOfThePodAndKeepsIt() throws Exception {
    restore();
    List<String> urls = FreePorts.find(2).stream().map(p -> "http://127.0.0.1:" + p).toList();
    String[] flags = {
      "--initial-cluster=controlplane=" + urls.get(0),
      "--listen-peer-urls=" + urls.get(0),
      "--listen-client-urls=" + urls.get(1),
      "--advertise-client-urls=" + urls.get(1)
    };
    ServerConfig config = config("controlplane", urls.get(0), flags);
    EmbeddedMember member = EmbeddedMember.start(config, DataDir.open(config.dataDir()), false);
    try (Client client = Client.at(urls.get(1)).callTimeout(WaitLimit.MAX).open()) {
      Stages.get(member.ready());
      assertThat(client.get("a").toCompletableFuture().join()).isPresent();
      assertThat(client.cluster().members().toCompletableFuture().join())
          .extracting(Cluster.Member::name)
          .containsExactly("controlplane");
    } finally {
      Stages.get(member.kill());
    }
    check("controlplane", urls.get(0), flags);
    assertThatThrownBy(() -> check("b", B, BOTH))
        .hasMessageContainingAll("belongs to member \"controlplane\"", "list only this member");
    check("b", B);
  }

  @Test
  void aClusterOfOneDoesNotStartWhereOtherMembersAreExpected() throws Exception {
    restore();
    String why = "it was restored as a single-member cluster";
    assertThatThrownBy(() -> check("a", A, BOTH)).hasMessageContaining(why);
    assertThatThrownBy(() -> check("a", A, "--discovery-srv=example.invalid"))
        .hasMessageContaining(why);
    check("a", A, BOTH, "--force-new-cluster");
  }

  @Test
  void membersThatWereEachRestoredAloneDoNotFoundOneCluster() throws Exception {
    restore("--name=a", "--initial-advertise-peer-urls=" + A, "--initial-cluster=a=" + A);
    assertThatThrownBy(() -> check("a", A, BOTH))
        .hasMessageContainingAll("restored as a single-member cluster", "names 2 members");
    check("a", A, "--initial-cluster=a=" + A);
    check("a", A, BOTH, "--force-new-cluster");
  }

  @Test
  void aRestoredPairDoesNotFoundALargerCluster() throws Exception {
    restore("--name=a", "--initial-advertise-peer-urls=" + A, BOTH);
    String others = ",c=http://127.0.0.1:3,d=http://127.0.0.1:4";
    assertThatThrownBy(() -> check("a", A, BOTH + others))
        .hasMessageContainingAll("restored as a cluster of 2", "names 4 members");
    check("a", A, BOTH);
  }

  @Test
  void aNodeThatKubeadmHasJoinedStartsAloneAfterARestore() throws Exception {
    List<String> urls = FreePorts.find(2).stream().map(p -> "http://127.0.0.1:" + p).toList();
    String own = urls.get(0);
    restore("--name=b", "--initial-advertise-peer-urls=" + own, "--initial-cluster=b=" + own);
    String both = "--initial-cluster=a=" + A + ",b=" + own;
    ServerConfig config =
        config(
            "b",
            own,
            both,
            "--initial-cluster-state=existing",
            "--listen-peer-urls=" + own,
            "--listen-client-urls=" + urls.get(1),
            "--advertise-client-urls=" + urls.get(1));
    EmbeddedMember member = EmbeddedMember.start(config, DataDir.open(config.dataDir()), false);
    try {
      Stages.get(member.ready());
    } finally {
      Stages.get(member.kill());
    }
    // As in etcd, later starts ignore the flags of the initial cluster.
    check("b", own, both);
  }

  @Test
  void aForcedMemberKeepsItsNewNameWithoutTheFlag() throws Exception {
    restore("--name=a", "--initial-advertise-peer-urls=" + A, BOTH);
    check("b", B, "--force-new-cluster");
    check("b", B);
  }

  @Test
  void aMemberOfSeveralIsRefusedOnlyIfNameAndIdBothDiffer() throws Exception {
    restore("--name=a", "--initial-advertise-peer-urls=" + A, BOTH);
    check("renamed", A);
    check("a", B);
    assertThatThrownBy(() -> check("b", B))
        .hasMessageMatching(
            "data directory .* belongs to member \"a\" \\(\\w+ of cluster \\w+\\),"
                + " not to \"b\" \\(\\w+ of cluster \\w+\\); .*--name=a.*member update.*");
  }

  private static Client client(TestMember of) {
    return of.client().open();
  }

  @Test
  void aMemberThatJoinedMayBeRenamedAtItsPeerUrl() throws Exception {
    List<Integer> ports = FreePorts.find(2);
    String url = "http://127.0.0.1:" + ports.get(1);
    try (TestMember first = TestMember.start(dir);
        Client client = client(first)) {
      Stages.get(client.cluster().add(List.of(url), false));
      first.startAdded(ports, dir, "--data-dir=d").close();
    }
    assertThatThrownBy(() -> check("renamed", B)).hasMessageContaining("--name=added");
    check("renamed", url);
  }

  @Test
  void theLogCountsBeyondTheLastCheckpoint() throws Exception {
    try (TestMember member = TestMember.start(dir, "--data-dir=d");
        Client client = client(member)) {
      long id = Stages.get(client.cluster().members()).get(0).id();
      Stages.get(client.cluster().add(List.of(A), true));
      Stages.get(client.cluster().update(id, List.of(B)));
    }
    assertThatThrownBy(() -> check("a", A)).hasMessageContaining("belongs to member");
    check("b", B, BOTH);
  }
}
