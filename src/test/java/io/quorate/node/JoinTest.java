package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.members.ClusterMembers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests processes that ask to join a cluster. */
class JoinTest extends InProcessCluster {
  private static final int PREFACE_BYTES = 34;

  private List<String> all() {
    List<String> urls = new ArrayList<>();
    members.values().forEach(member -> urls.addAll(member.peerUrls()));
    return urls;
  }

  @Test
  void joinsAndBecomesAVoterOnRequest() throws IOException {
    autoPromote = true;
    ClusterMember wanted = member(9, true);
    admitted = urls -> urls.equals(wanted.peerUrls());
    bootstrap(1);
    put(leader(), "a", "1");
    ClusterMembers after = peers().join(all(), wanted.peerUrls());
    ClusterMember self = byUrls(after, wanted);
    assertThat(self.learner()).isTrue();
    assertThat(after.id()).isEqualTo(CLUSTER);
    // A process that got no response asks again, and gets the same member.
    assertThat(byUrls(peers().join(all(), wanted.peerUrls()), wanted).id()).isEqualTo(self.id());
    members.put(self.id(), self);
    Node joined = start(self.id(), after.members(), true);
    await().until(() -> joined.state().members().size() == 2);
    await().until(() -> joined.state().members().stream().noneMatch(ClusterMember::learner));
    assertThat(keys(joined)).containsExactly("a=1");
  }

  @Test
  void rejectsTheUrlsOfAMemberThatHasStarted() throws IOException {
    admitted = urls -> true;
    bootstrap(2);
    put(leader(), "a", "1");
    long id = follower().memberId();
    publish(id);
    List<String> known = members.get(id).peerUrls();
    assertThatThrownBy(() -> peers().join(all(), known)).hasMessageContaining("Peer URLs");
    assertThat(leader().state().members()).hasSize(2);
  }

  @Test
  void rejectsProcessesThatMayNotJoin() throws IOException {
    ClusterMember wanted = member(9, true);
    admitted = urls -> !urls.equals(wanted.peerUrls());
    bootstrap(1);
    assertThatThrownBy(() -> peers().join(all(), wanted.peerUrls()))
        .hasMessage("no process at " + wanted.peerUrls() + " may join automatically");
  }

  /** A proxy of etcd's tests accepts only 16 connections while its member does not listen. */
  @Test
  void aLeaderOpensOnlyRaftConnectionsToAMemberThatHasYetToStart() throws IOException {
    bootstrap(1);
    put(leader(), "a", "1");
    ClusterMember added = member(9, true);
    try (ServerSocket proxy =
        new ServerSocket(portOf(added), 8, InetAddress.getLoopbackAddress())) {
      proxy.setSoTimeout((int) WaitLimit.MAX.toMillis());
      add(added);
      try (Socket first = proxy.accept();
          Socket second = proxy.accept()) {
        // The preface of any other connection has another type, or names no member.
        assertThat(second.getInputStream().readNBytes(PREFACE_BYTES))
            .isEqualTo(first.getInputStream().readNBytes(PREFACE_BYTES));
      }
    }
  }

  private static ClusterMember byUrls(ClusterMembers cluster, ClusterMember wanted) {
    return cluster.members().stream()
        .filter(member -> member.peerUrls().equals(wanted.peerUrls()))
        .findFirst()
        .orElseThrow();
  }
}
