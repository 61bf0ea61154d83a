package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.members.MemberGoneException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A member continues its cluster alone, after the majority is lost. */
class ForceNewClusterTest extends InProcessCluster {
  private static List<Long> ids(Node node) {
    return node.state().members().stream().map(ClusterMember::id).toList();
  }

  private Node restart(long id, boolean forcesNew) throws Exception {
    this.forcesNew = forcesNew;
    Node node = start(id, List.copyOf(members.values()), false);
    this.forcesNew = false;
    return node;
  }

  @Test
  void aFormerMajorityEndsEvenIfItHasALeader() throws Exception {
    bootstrap(3);
    put(leader(), "a", "1");
    List.copyOf(nodes.keySet()).forEach(this::stop);
    put(restart(1, true), "b", "2");
    stop(1);
    List<Node> former = List.of(restart(2, false), restart(3, false));
    await().until(() -> former.stream().allMatch(Node::hasLeader));
    restart(1, false);
    for (Node each : former) {
      assertThat(join(each.failed())).hasMessageContaining("permanently removed");
    }
  }

  @Test
  void survivesItsOwnRemovalThatNoMajorityHasCommitted() throws Exception {
    bootstrap(3);
    Node leader = leader();
    long id = leader.memberId();
    put(leader, "a", "1");
    publish(id);
    // The leader goes on for an election time-out, in which it appends its removal.
    members.keySet().stream()
        .filter(other -> other != id)
        .map(other -> nodes.remove(other).kill().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    var unused = leader.cluster().changes().remove(id);
    await().until(() -> !leader.state().isLeader());
    stop(id);

    Node alone = restart(id, true);
    await().until(() -> alone.state().isLeader());
    put(alone, "b", "2");
    assertThat(keys(alone)).containsExactly("a=1", "b=2");
    assertThat(alone.state().summary().removed()).hasSize(2).doesNotContain(id);

    // No checkpoint has these entries, so the next start replays the removal.
    join(nodes.remove(id).kill());
    Node again = restart(id, false);
    assertThat(keys(again)).containsExactly("a=1", "b=2");
    await()
        .during(Duration.ofSeconds(2))
        .until(() -> !again.failed().toCompletableFuture().isDone());
  }

  @Test
  void keepsItsDataAndTakesNewMembersButNotTheOldOnes() throws Exception {
    bootstrap(3);
    put(leader(), "a", "1");
    long survivor = follower().memberId();
    List<Long> lost = members.keySet().stream().filter(id -> id != survivor).toList();
    await().until(() -> keys(nodes.get(survivor)).equals(List.of("a=1")));
    List.copyOf(nodes.keySet()).forEach(this::stop);

    Node alone = restart(survivor, true);
    await().until(() -> alone.state().isLeader());
    put(alone, "b", "2");
    assertThat(keys(alone)).containsExactly("a=1", "b=2");
    assertThat(ids(alone)).containsExactly(survivor);
    assertThat(alone.clusterId()).isEqualTo(CLUSTER);

    Node old = restart(lost.get(0), false);
    assertThat(join(old.failed()))
        .isInstanceOfSatisfying(
            MemberGoneException.class,
            gone -> assertThat(gone.kind()).isEqualTo(MemberGoneException.Kind.REMOVED));
    stop(lost.get(0));

    members.put(4L, member(4, false));
    add(members.get(4L));
    Node added = start(4, alone.state().members(), true);
    await().until(() -> keys(added).equals(List.of("a=1", "b=2")));

    stop(4);
    stop(survivor);
    start(4, List.copyOf(members.values()), true);
    Node again = restart(survivor, false);
    await().until(again::hasLeader);
    assertThat(ids(again)).containsExactly(survivor, 4L);
  }
}
