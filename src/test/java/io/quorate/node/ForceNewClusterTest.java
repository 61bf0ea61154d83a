package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.members.MemberGoneException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member continues its cluster alone, after the majority is lost. */
class ForceNewClusterTest extends SimulatedCluster {
  private static List<Long> ids(Node node) {
    return node.state().members().stream().map(ClusterMember::id).toList();
  }

  private Node startForced(long id) {
    forcesNew = true;
    Node node = start(id);
    forcesNew = false;
    return node;
  }

  @Test
  void aFormerMajorityEndsEvenIfItHasALeader() {
    bootstrap(3);
    put(leader(), "a", "1");
    stopAll();
    put(startForced(1), "b", "2");
    stop(1);
    List<Node> former = List.of(start(2), start(3));
    await(() -> former.stream().allMatch(Node::hasLeader));
    start(1);
    for (Node each : former) {
      assertThat(join(each.failed())).hasMessageContaining("permanently removed");
    }
  }

  @Test
  void survivesItsOwnRemovalThatNoMajorityHasCommitted() {
    bootstrap(3);
    Node leader = leader();
    long id = leader.memberId();
    put(leader, "a", "1");
    publish(id);
    // The leader goes on for an election time-out, in which it appends its removal.
    members.keySet().stream().filter(other -> other != id).forEach(this::kill);
    var unused = leader.cluster().changes().remove(id);
    await(() -> !leader.state().isLeader());
    stop(id);

    Node alone = startForced(id);
    await(() -> alone.state().isLeader());
    put(alone, "b", "2");
    assertThat(keys(alone)).containsExactly("a=1", "b=2");
    assertThat(alone.state().summary().removed()).hasSize(2).doesNotContain(id);

    // No checkpoint has these entries, so the next start replays the removal.
    kill(id);
    Node again = start(id);
    assertThat(keys(again)).containsExactly("a=1", "b=2");
    assertHolds(Duration.ofSeconds(2), () -> !again.failed().toCompletableFuture().isDone());
  }

  @Test
  void keepsItsDataAndTakesNewMembersButNotTheOldOnes() {
    bootstrap(3);
    put(leader(), "a", "1");
    long survivor = follower().memberId();
    List<Long> lost = members.keySet().stream().filter(id -> id != survivor).toList();
    readIndex(nodes.get(survivor));
    stopAll();

    Node alone = startForced(survivor);
    await(() -> alone.state().isLeader());
    put(alone, "b", "2");
    assertThat(keys(alone)).containsExactly("a=1", "b=2");
    assertThat(ids(alone)).containsExactly(survivor);
    assertThat(alone.clusterId()).isEqualTo(CLUSTER);

    Node old = start(lost.get(0));
    assertThat(join(old.failed()))
        .isInstanceOfSatisfying(
            MemberGoneException.class,
            gone -> assertThat(gone.kind()).isEqualTo(MemberGoneException.Kind.REMOVED));
    stop(lost.get(0));

    add(4, false);
    Node added = start(4, alone.state().members(), true);
    assertThat(keys(added)).containsExactly("a=1", "b=2");

    stop(4);
    stop(survivor);
    startJoining(4);
    Node again = start(survivor);
    await(again::hasLeader);
    assertThat(ids(again)).containsExactly(survivor, 4L);
  }
}
