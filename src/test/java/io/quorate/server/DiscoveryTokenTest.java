package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity.InitialMember;
import io.quorate.server.config.ServerConfig;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Founders find each other in a real member. */
class DiscoveryTokenTest {
  @AutoClose private static TestMember registry;

  @TempDir Path dir;
  private final CompletableFuture<Void> stop = new CompletableFuture<>();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    registry = TestMember.start(dir);
  }

  private static void put(String key, String value) {
    try (Client client = registry.client().open()) {
      Stages.get(client.put(key, value));
    }
  }

  private ServerConfig config(String token, int member) throws StartException {
    String url = "http://127.0.0.1:" + member;
    return EmbeddedMember.config(
        List.of(),
        List.of(
            "--name=m" + member,
            "--initial-advertise-peer-urls=" + url,
            "--discovery-token=" + token,
            "--discovery-endpoints=127.0.0.1:" + registry.clients()),
        dir);
  }

  private CompletableFuture<DataDir.Owner> join(String token, int member) throws Exception {
    return TestFounder.join(config(token, member), stop);
  }

  @Test
  void foundersAgreeOnTheirCluster() throws Exception {
    put("/_etcd/registry/t1/_config/size", "3");
    List<CompletableFuture<DataDir.Owner>> founders = new ArrayList<>();
    for (int member = 1; member <= 3; member++) {
      founders.add(join("t1", member));
    }
    List<DataDir.Owner> owners = new ArrayList<>();
    for (CompletableFuture<DataDir.Owner> founder : founders) {
      owners.add(founder.get(WaitLimit.SECONDS, TimeUnit.SECONDS));
    }
    assertThat(owners.get(0).initialMembers())
        .extracting(InitialMember::name)
        .containsExactlyInAnyOrder("m1", "m2", "m3");
    assertThat(owners)
        .extracting(owner -> owner.identity().clusterId())
        .hasSize(3)
        .containsOnly(owners.get(0).identity().clusterId());
    assertThat(join("t1", 4))
        .failsWithin(WaitLimit.MAX)
        .withThrowableThat()
        .withMessageContaining("failed to join discovery cluster (discovery: cluster is full)");
    // One that has lost its data finds its cluster again.
    assertThat(join("t1", 2).get(WaitLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo(owners.get(1));
  }

  @Test
  void requestsTakeAsLongAsBothTimeOuts() throws Exception {
    ServerConfig config =
        EmbeddedMember.config(
            List.of(),
            List.of(
                "--discovery-token=t",
                "--discovery-endpoints=127.0.0.1:1",
                "--discovery-dial-timeout=1s",
                "--discovery-request-timeout=20s"),
            dir);
    assertThat(config.bootstrap().registry().orElseThrow().requestTimeout()).hasSeconds(21);
  }

  @Test
  void aTokenNeedsASize() throws Exception {
    assertThat(join("t2", 1))
        .failsWithin(WaitLimit.MAX)
        .withThrowableThat()
        .withMessageContaining("failed to join discovery cluster (discovery: size key not found)");
  }

  @Test
  void aSignalEndsTheSearch() throws Exception {
    put("/_etcd/registry/t3/_config/size", "2");
    CompletableFuture<DataDir.Owner> waiting = join("t3", 1);
    stop.complete(null);
    assertThatThrownBy(() -> waiting.get(WaitLimit.SECONDS, TimeUnit.SECONDS))
        .hasRootCauseInstanceOf(CancellationException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--discovery-token=t | both --discovery-token and --discovery-endpoints must be set",
        "--discovery-endpoints=h:1 | both --discovery-token and --discovery-endpoints must be set",
        "--discovery-token=t --discovery-endpoints=h:1,"
            + " | --discovery-endpoints must not contain empty endpoints",
        "--discovery-token=t --discovery-endpoints=h:1 --initial-cluster=a=http://127.0.0.1:1"
            + " | multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
            + " \"discovery-endpoints\" or \"discovery-srv\""
      })
  void refusesWhatEtcdRefuses(String flags, String message) {
    assertThatThrownBy(() -> EmbeddedMember.config(List.of(), List.of(flags.split(" ")), dir))
        .hasMessage(message);
  }
}
