package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MemberGoneException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests members with an empty disk: new ones, and those whose disk was wiped. */
class WipedDiskTest extends InProcessCluster {
  @Test
  void initialMemberWaitsForAQuorumOfEmptyLogs() throws IOException {
    for (long id = 1; id <= 3; id++) {
      members.put(id, member(id, false));
    }
    Node first = start(1, new ArrayList<>(members.values()), false);
    await().until(() -> first.term() > 0);
    await().during(Duration.ofSeconds(1)).until(() -> !first.hasLeader());
    assertThat(first.term()).as("the term of one that may not stand").isEqualTo(1);
    start(2, new ArrayList<>(members.values()), false);
    put(leader(), "a", "1");
    // The third member never started, and the others confirm that.
    Node third = start(3, new ArrayList<>(members.values()), false);
    assertThat(keys(third)).containsExactly("a=1");
  }

  @Test
  void wipedMemberNeverStartsUnderItsId() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    long id = follower().memberId();
    publish(id);
    stop(id);
    wipe(id);
    Node again = start(id, new ArrayList<>(members.values()), false);
    assertThat(join(again.failed()))
        .isInstanceOf(MemberGoneException.class)
        .hasMessage("member " + id + " has already been bootstrapped");
    assertThat(again.hasLeader()).isFalse();
    assertThat(keys(leader())).containsExactly("a=1");
  }

  @Test
  void wipedMemberDoesNotJoinOnTheWordOfOneThatLags() throws IOException {
    strictReconfigCheck = true;
    bootstrap(3);
    stop(1);
    put(leader(), "acknowledged", "1");
    publish(3);
    readIndex(nodes.get(2L));
    stop(2);
    stop(3);
    wipe(3);
    Node lagging = start(1, new ArrayList<>(members.values()), false);
    Node wiped = start(3, lagging.state().members(), true);
    // Several election time-outs.
    await().during(Duration.ofSeconds(2)).until(() -> !lagging.hasLeader());
    start(2, new ArrayList<>(members.values()), false);
    assertThat(join(wiped.failed())).hasMessage("member 3 has already been bootstrapped");
    assertThat(keys(leader())).containsExactly("acknowledged=1");
  }

  @Test
  void aRemovalInAnotherIncarnationEndsNoMember() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    publish(3);
    join(nodes.get(3L).maintenance().checkpoint());
    List.of(1L, 2L, 3L).forEach(this::stop);
    for (long id = 1; id <= 2; id++) {
      wipe(id);
      start(id, new ArrayList<>(members.values()), false);
    }
    publish(leader().memberId());
    join(leader().cluster().changes().remove(3));
    Node survivor = start(3, new ArrayList<>(members.values()), false);
    // It asks the others each second.
    await()
        .during(Duration.ofMillis(2500))
        .until(() -> !survivor.failed().toCompletableFuture().isDone());
  }

  @Test
  void wipedMajorityDoesNotBootstrapBesideAnIntactMember() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    nodes.keySet().forEach(this::publish);
    List<Long> lost = nodes.keySet().stream().limit(2).toList();
    lost.forEach(this::stop);
    for (long id : lost) {
      wipe(id);
    }
    List<Node> again = new ArrayList<>();
    for (long id : lost) {
      again.add(start(id, new ArrayList<>(members.values()), false));
    }
    for (Node each : again) {
      assertThat(join(each.failed())).isInstanceOf(MemberGoneException.class);
    }
  }

  @Test
  void wipedMajorityWaitsIfTheIntactMemberCannotDecide() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    List<Long> lost = nodes.keySet().stream().limit(2).toList();
    lost.forEach(this::stop);
    for (long id : lost) {
      wipe(id);
    }
    for (long id : lost) {
      start(id, new ArrayList<>(members.values()), false);
    }
    await().until(() -> lost.stream().allMatch(id -> nodes.get(id).term() > 0));
    // Longer than the time-out of a request: a running member that does not answer must not count
    // as consent.
    await()
        .during(Duration.ofSeconds(4))
        .until(() -> lost.stream().noneMatch(id -> nodes.get(id).hasLeader()));
    assertThat(lost).allMatch(id -> nodes.get(id).term() == 1);
  }

  @Test
  void replacesAWipedMemberIfConfigured() throws IOException {
    replaceLost = true;
    autoPromote = true;
    bootstrap(3);
    put(leader(), "a", "1");
    long id = follower().memberId();
    publish(id);
    ClusterMember lost = members.get(id);
    List<String> others = new ArrayList<>();
    members.values().stream().filter(m -> m.id() != id).forEach(m -> others.addAll(m.peerUrls()));
    assertThatThrownBy(() -> peers().replace(others, lost))
        .hasMessageContaining("member " + id + " is connected");
    stop(id);
    wipe(id);
    await().until(() -> leader().cluster().connectedFor(id).isZero());
    ClusterMembers after =
        await().ignoreExceptions().until(() -> peers().replace(others, lost), any -> true);
    // A process whose request has timed out repeats it.
    await()
        .ignoreExceptionsMatching(e -> !String.valueOf(e.getMessage()).contains("not found"))
        .untilAsserted(
            () -> assertThat(peers().replace(others, lost).members()).isEqualTo(after.members()));
    ClusterMember fresh =
        after.members().stream().filter(ClusterMember::learner).findFirst().orElseThrow();
    assertThat(fresh.peerUrls()).isEqualTo(lost.peerUrls());
    assertThat(fresh.id()).isNotEqualTo(id);
    assertThat(after.members()).hasSize(3).noneMatch(m -> m.id() == id);
    members.remove(id);
    members.put(fresh.id(), fresh);
    Node again = start(fresh.id(), after.members(), true);
    await().until(() -> again.state().members().stream().anyMatch(m -> m.id() == fresh.id()));
    await().until(() -> again.state().members().stream().noneMatch(ClusterMember::learner));
    put(again, "b", "2");
    assertThat(keys(again)).containsExactly("a=1", "b=2");
    // The id of a member that votes is never handed out again.
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> peers().replace(others, lost))
                    .hasMessage(EtcdError.MEMBER_NOT_FOUND.text()));
  }

  @Test
  void replacesNoMemberUnlessConfigured() throws IOException {
    bootstrap(3);
    long id = follower().memberId();
    stop(id);
    ClusterMember lost = members.get(id);
    List<String> urls = members.get(leader().memberId()).peerUrls();
    assertThatThrownBy(() -> peers().replace(urls, lost))
        .hasMessageContaining("--replace-lost-member");
  }
}
