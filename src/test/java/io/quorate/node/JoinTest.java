package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.members.ClusterMembers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests processes that ask to join a cluster. */
class JoinTest extends SimulatedCluster {

  private List<String> all() {
    return members.values().stream().flatMap(member -> member.peerUrls().stream()).toList();
  }

  @Test
  void joinsAndBecomesAVoterOnRequest() {
    autoPromote = true;
    List<String> wanted = List.of(newPeerUrl());
    admitted = urls -> urls.equals(wanted);
    bootstrap(1);
    put(leader(), "a", "1");
    ClusterMembers after = peers().join(all(), wanted);
    ClusterMember self = after.byPeerUrls(wanted).orElseThrow();
    assertThat(self.learner()).isTrue();
    assertThat(after.id()).isEqualTo(CLUSTER);
    // A process that got no response asks again, and gets the same member.
    assertThat(peers().join(all(), wanted).byPeerUrls(wanted)).contains(self);
    members.put(self.id(), self);
    Node joined = start(self.id(), after.members(), true);
    await(() -> joined.state().members().size() == 2);
    await(() -> joined.state().members().stream().noneMatch(ClusterMember::learner));
    assertThat(keys(joined)).containsExactly("a=1");
  }

  @Test
  void rejectsTheUrlsOfAMemberThatHasStarted() {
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
  void rejectsProcessesThatMayNotJoin() {
    List<String> wanted = List.of(newPeerUrl());
    admitted = urls -> !urls.equals(wanted);
    bootstrap(1);
    assertThatThrownBy(() -> peers().join(all(), wanted))
        .hasMessage("no process at " + wanted + " may join automatically");
  }
}
