package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.members.MembersClients;
import io.quorate.node.members.PeerRequest;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member with a wiped disk is rejected before its start if a peer answers in time, and otherwise
 * after it, which {@code WipedDiskTest} shows.
 */
class WipedMemberStartTest {
  private static final String OWN = "http://127.0.0.1:1";
  private static final long REPLACEMENT = 9;

  @TempDir Path dir;

  private ServerSocket peer;
  private MemberStarter.Request request;
  private long cluster;
  private long id;

  private void configure(boolean replaceLost) throws Exception {
    peer = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    List<String> flags =
        List.of(
            "--name=a",
            "--initial-advertise-peer-urls=" + OWN,
            "--initial-cluster=a=" + OWN + ",b=http://127.0.0.1:" + peer.getLocalPort(),
            "--replace-lost-member=" + replaceLost);
    ServerConfig config = EmbeddedMember.config(List.of(), flags, dir);
    DataDir dataDir = DataDir.open(config.dataDir());
    StartMode mode = StartMode.of(config, dataDir);
    request =
        new MemberStarter.Request(
            config, mode, dataDir, new CompletableFuture<>(), ConfigFactory.empty());
    cluster = mode.identity().orElseThrow().clusterId();
    id = mode.identity().orElseThrow().memberId();
  }

  @AfterEach
  void close() throws Exception {
    request.dataDir().close();
    peer.close();
  }

  private BootstrappedMember bootstrap(boolean peerAnswers) throws StartException {
    MembersClients.Sender sender =
        (url, kind, body, timeout) -> {
          ClusterMember known =
              kind == PeerRequest.REPLACE.code()
                  ? new ClusterMember(REPLACEMENT, "", List.of(OWN), List.of(), true)
                  : new ClusterMember(id, "a", List.of(OWN), List.of("http://a:1"), false);
          ClusterMembers answer = new ClusterMembers(cluster, 1, List.of(known), List.of());
          return peerAnswers
              ? CompletableFuture.completedFuture(PeerRequest.wrap(answer.encode(), null))
              : CompletableFuture.failedFuture(new TimeoutException());
        };
    return BootstrappedMember.bootstrap(request, Optional.empty(), MembersClients.of(sender));
  }

  @Test
  void writesNoIdentityIfAPeerRejectsIt() throws Exception {
    configure(false);
    assertThatThrownBy(() -> bootstrap(true))
        .hasMessage("member " + Long.toHexString(id) + " has already been bootstrapped");
    assertThat(request.dataDir().owner()).isEmpty();
  }

  @Test
  void startsWithoutAnAnswerAndEndsWhenItIsRejected() throws Exception {
    configure(false);
    assertThat(bootstrap(false).identity().memberId()).isEqualTo(id);
    assertThatThrownBy(() -> Serve.restartRequest(request, MemberGoneException.bootstrapped(id)))
        .hasMessageContaining("has already been bootstrapped");
    assertThat(request.dataDir().owner()).isPresent();
  }

  @Test
  void isReplacedEvenIfItStartsFirst() throws Exception {
    configure(true);
    assertThat(bootstrap(false).identity().memberId()).isEqualTo(id);
    request = Serve.restartRequest(request, MemberGoneException.bootstrapped(id));
    assertThat(bootstrap(true).joins()).isTrue();
    assertThat(request.dataDir().owner().orElseThrow().identity().memberId())
        .isEqualTo(REPLACEMENT);
  }
}
