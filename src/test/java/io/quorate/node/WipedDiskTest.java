package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.Forcing;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MemberGoneException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members with an empty disk: new ones, and those whose disk was wiped. */
class WipedDiskTest extends SimulatedCluster {
  private void wipe(long id) {
    kill(id);
    machines.get(id).wipe();
  }

  @Test
  void initialMemberWaitsForAQuorumOfEmptyLogs() {
    declareVoters(3);
    Node first = start(1);
    await(() -> first.term() > 0);
    assertHolds(Duration.ofSeconds(1), () -> !first.hasLeader());
    assertThat(first.term()).as("the term of one that may not stand").isEqualTo(1);
    start(2);
    put(leader(), "a", "1");
    // The third member never started, and the others confirm that.
    Node third = start(3);
    assertThat(keys(third)).containsExactly("a=1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wipedMemberNeverStartsUnderItsId(boolean startsFirst) {
    bootstrap(3);
    put(leader(), "a", "1");
    long id = follower().memberId();
    publish(id);
    List<Long> down = members.keySet().stream().filter(m -> m != id && startsFirst).toList();
    down.forEach(this::kill);
    wipe(id);
    Node again = start(id);
    assertHolds(Duration.ofSeconds(5), () -> !again.hasLeader() && again.term() <= 1);
    down.forEach(this::start);
    assertThat(join(again.failed()))
        .isInstanceOf(MemberGoneException.class)
        .hasMessage("member " + id + " has already been bootstrapped");
    assertThat(again.hasLeader()).isFalse();
    assertThat(keys(leader())).containsExactly("a=1");
  }

  @Test
  void wipedMemberDoesNotJoinOnTheWordOfOneThatLags() {
    strictReconfigCheck = true;
    bootstrap(3);
    stop(1);
    put(leader(), "acknowledged", "1");
    publish(3);
    readIndex(nodes.get(2L));
    stop(2);
    wipe(3);
    Node lagging = start(1);
    Node wiped = start(3, lagging.state().members(), true);
    // Several election time-outs.
    assertHolds(Duration.ofSeconds(2), () -> !lagging.hasLeader());
    start(2);
    assertThat(join(wiped.failed())).hasMessage("member 3 has already been bootstrapped");
    assertThat(keys(leader())).containsExactly("acknowledged=1");
  }

  /** Two empty members cannot know of the third, and bootstrap a cluster with the same ids. */
  private void bootstrapAgainWithoutTheThird() {
    replaceLost = true;
    bootstrap(3);
    put(leader(), "precious", "v");
    publish(3);
    stop(3);
    List.of(1L, 2L).forEach(this::wipe);
    List.of(1L, 2L).forEach(this::start);
    publish(leader().memberId());
  }

  @Test
  void aRemovalInAnotherIncarnationEndsNoMember() {
    bootstrapAgainWithoutTheThird();
    join(leader().cluster().changes().remove(3));
    Node survivor = start(3);
    // It asks the others each second.
    assertHolds(Duration.ofSeconds(5), () -> !survivor.failed().toCompletableFuture().isDone());
  }

  @Test
  void survivorKeepsItsDataBesideAClusterThatWasBootstrappedAgain() {
    bootstrapAgainWithoutTheThird();
    putMany(20);
    Node survivor = start(3);
    assertHolds(Duration.ofSeconds(5), () -> !survivor.hasLeader());
    put(leader(), "new", "v");
    assertThat(keys(leader())).hasSize(21).doesNotContain("precious=v");
    members.keySet().forEach(this::kill);
    forcing = Forcing.FLAG;
    assertThat(keys(start(3))).containsExactly("precious=v");
  }

  @Test
  void wipedMajorityDoesNotBootstrapBesideAnIntactMember() {
    bootstrap(3);
    put(leader(), "a", "1");
    nodes.keySet().forEach(this::publish);
    List<Long> lost = nodes.keySet().stream().limit(2).toList();
    lost.forEach(this::wipe);
    for (Node each : lost.stream().map(this::start).toList()) {
      assertThat(join(each.failed())).isInstanceOf(MemberGoneException.class);
    }
  }

  @Test
  void wipedMajorityWaitsIfTheIntactMemberCannotDecide() {
    bootstrap(3);
    put(leader(), "a", "1");
    List<Long> lost = nodes.keySet().stream().limit(2).toList();
    lost.forEach(this::wipe);
    lost.forEach(this::start);
    await(() -> lost.stream().allMatch(id -> nodes.get(id).term() > 0));
    // Longer than the time-out of a request: a running member that does not answer must not count
    // as consent.
    assertHolds(
        Duration.ofSeconds(4), () -> lost.stream().noneMatch(id -> nodes.get(id).hasLeader()));
    assertThat(lost).allMatch(id -> nodes.get(id).term() == 1);
  }

  @Test
  void replacesAWipedMemberIfConfigured() {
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
    wipe(id);
    await(() -> leader().cluster().connectedFor(id).isZero());
    ClusterMembers after = peers().replace(others, lost);
    // A process whose request has timed out repeats it.
    assertThat(peers().replace(others, lost).members()).isEqualTo(after.members());
    ClusterMember fresh =
        after.members().stream().filter(ClusterMember::learner).findFirst().orElseThrow();
    assertThat(fresh.peerUrls()).isEqualTo(lost.peerUrls());
    assertThat(fresh.id()).isNotEqualTo(id);
    assertThat(after.members()).hasSize(3).noneMatch(m -> m.id() == id);
    members.remove(id);
    members.put(fresh.id(), fresh);
    Node again = start(fresh.id(), after.members(), true);
    await(() -> again.state().members().stream().anyMatch(m -> m.id() == fresh.id()));
    await(() -> again.state().members().stream().noneMatch(ClusterMember::learner));
    put(again, "b", "2");
    assertThat(keys(again)).containsExactly("a=1", "b=2");
    // The id of a member that votes is never handed out again.
    assertThatThrownBy(() -> peers().replace(others, lost))
        .hasMessage(EtcdError.MEMBER_NOT_FOUND.text());
  }

  @Test
  void replacesNoVoterUnlessConfigured() {
    bootstrap(3);
    long id = follower().memberId();
    stop(id);
    ClusterMember lost = members.get(id);
    List<String> urls = members.get(leader().memberId()).peerUrls();
    assertThatThrownBy(() -> peers().replace(urls, lost))
        .hasMessageContaining("--replace-lost-member");
  }

  private List<String> urlsOf(long id) {
    return members.get(id).peerUrls();
  }

  private ClusterMembers awaitReadmission(long by, long lost) {
    await(() -> !nodes.get(by).hasLeader() && nodes.get(by).cluster().connectedFor(lost).isZero());
    return peers().readmit(urlsOf(by), members.get(lost));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneOfTwoVotersReturnsUnderItsId(boolean wasLeader) {
    bootstrap(2);
    put(leader(), "a", "1");
    long lost = (wasLeader ? leader() : follower()).memberId();
    long other = 3 - lost;
    publish(lost);
    wipe(lost);
    Node again = start(lost, awaitReadmission(other, lost).members(), true);
    put(leader(), "b", "2");
    assertThat(keys(again)).containsExactly("a=1", "b=2");
  }

  @Test
  void leaderThatCountsOnTheLostEntriesReadmitsNobody() {
    bootstrap(2);
    put(leader(), "a", "1");
    Node leader = leader();
    long lost = follower().memberId();
    wipe(lost);
    stepUntil(() -> leader.cluster().connectedFor(lost).isZero());
    assertThatThrownBy(() -> peers().readmit(urlsOf(leader.memberId()), members.get(lost)))
        .hasMessageContaining("cannot confirm");
    assertThat(leader.state().isLeader()).isTrue();
  }

  @Test
  void oneOfThreeVotersIsNotReadmitted() {
    bootstrap(3);
    stop(2);
    wipe(3);
    assertThatThrownBy(() -> awaitReadmission(1, 3)).hasMessageContaining("cannot confirm");
  }

  @Test
  void voterWithAnUnappliedChangeOfMembersReadmitsNobody() {
    bootstrap(2);
    Node leader = leader();
    put(leader, "a", "1");
    long lost = follower().memberId();
    wipe(lost);
    // For all that the survivor knows after a restart, a third voter has gone on with the lost one.
    leader
        .cluster()
        .changes()
        .add(new ClusterMember(3, "", List.of(newPeerUrl()), List.of(), false));
    assertThatThrownBy(() -> awaitReadmission(leader.memberId(), lost))
        .hasMessageContaining("cannot confirm");
  }

  @Test
  void wipedLearnerCatchesUpUnderItsId() {
    bootstrap(1);
    Node leader = leader();
    put(leader, "a", "1");
    ClusterMember learner = new ClusterMember(2, "", List.of(newPeerUrl()), List.of(), true);
    members.put(2L, learner);
    join(leader.cluster().changes().add(learner));
    assertThat(keys(start(2, leader.state().members(), true))).containsExactly("a=1");
    await(() -> join(leader.cluster().progressOf(2)) == 100);
    wipe(2);
    assertThat(keys(start(2, leader.state().members(), true))).containsExactly("a=1");
    await(() -> join(leader.cluster().progressOf(2)) == 100);
  }
}
