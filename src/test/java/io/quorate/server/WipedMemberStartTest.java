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
import java.util.concurrent.CopyOnWriteArrayList;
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

  private final List<Integer> asked = new CopyOnWriteArrayList<>();
  private ServerSocket peer;
  private MemberStarter.Request request;
  private long cluster;
  private long id;

  private void configure(boolean replaceLost) throws Exception {
    configure(replaceLost, "new");
  }

  private void configure(boolean replaceLost, String state) throws Exception {
    peer = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    List<String> flags =
        List.of(
            "--name=a",
            "--initial-advertise-peer-urls=" + OWN,
            "--initial-cluster=a=" + OWN + ",b=http://127.0.0.1:" + peer.getLocalPort(),
            "--initial-cluster-state=" + state,
            "--replace-lost-member=" + replaceLost);
    ServerConfig config = EmbeddedMember.config(List.of(), flags, dir);
    DataDir dataDir = DataDir.open(config.dataDir());
    StartMode mode = StartMode.of(config, dataDir);
    request =
        new MemberStarter.Request(
            config, mode, dataDir, new CompletableFuture<>(), ConfigFactory.empty());
    cluster = config.identity().clusterId();
    id = config.identity().memberId();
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
        .hasMessageStartingWith("member " + Long.toHexString(id) + " has already been bootstrapped")
        .hasMessageContainingAll("member remove", "--force-new-cluster");
    assertThat(request.dataDir().owner()).isEmpty();
  }

  @Test
  void startsWithoutAnAnswerAndEndsWhenItIsRejected() throws Exception {
    configure(false);
    assertThat(bootstrap(false).identity().memberId()).isEqualTo(id);
    assertThatThrownBy(() -> Serve.restartRequest(request, MemberGoneException.bootstrapped(id)))
        .hasMessageContainingAll("has already been bootstrapped", "member remove");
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

  /** Joins a cluster that has the voter b, and this member as {@code self}. */
  private long join(ClusterMember self) throws StartException {
    List<String> ofPeer = List.of("http://127.0.0.1:" + peer.getLocalPort());
    ClusterMember voter = new ClusterMember(5, "b", ofPeer, List.of("http://b:1"), false);
    MembersClients.Sender sender =
        (url, kind, body, timeout) -> {
          asked.add(kind);
          ClusterMember known =
              kind == PeerRequest.REPLACE.code()
                  ? new ClusterMember(REPLACEMENT, "", List.of(OWN), List.of(), true)
                  : self;
          ClusterMembers answer =
              new ClusterMembers(
                  cluster, 1, List.of(known, voter), self.id() == id ? List.of() : List.of(id));
          return CompletableFuture.completedFuture(PeerRequest.wrap(answer.encode(), null));
        };
    return BootstrappedMember.bootstrap(request, Optional.empty(), MembersClients.of(sender))
        .identity()
        .memberId();
  }

  private ClusterMember published(boolean learner) {
    return new ClusterMember(id, "a", List.of(OWN), List.of("http://a:1"), learner);
  }

  @Test
  void oneOfTwoVotersKeepsItsIdIfTheOtherAgrees() throws Exception {
    configure(false, "existing");
    assertThat(join(published(false))).isEqualTo(id);
    assertThat(asked).endsWith(PeerRequest.READMIT.code());
  }

  @Test
  void memberThatCouldRejoinIsToldTheFlag() throws Exception {
    configure(false);
    assertThatThrownBy(() -> join(published(false)))
        .hasMessageEndingWith("--initial-cluster-state=existing");
  }

  @Test
  void memberThatWasAddedAgainIsToldTheFlagAndNotThatItWasRemoved() throws Exception {
    configure(false);
    assertThatThrownBy(() -> join(new ClusterMember(7, "", List.of(OWN), List.of(), false)))
        .hasMessageContainingAll("has been added", "--initial-cluster-state=existing");
  }

  @Test
  void learnerKeepsItsId() throws Exception {
    configure(false, "existing");
    assertThat(join(published(true))).isEqualTo(id);
  }

  @Test
  void learnerThatNeverPublishedItselfIsReplacedOnceTheLeaderObjects() throws Exception {
    configure(false, "existing");
    ClusterMember unpublished = new ClusterMember(id, "", List.of(OWN), List.of(), true);
    assertThat(join(unpublished)).isEqualTo(id);
    request = Serve.restartRequest(request, MemberGoneException.bootstrappedLearner(id));
    assertThat(join(unpublished)).isEqualTo(REPLACEMENT);
  }
}
