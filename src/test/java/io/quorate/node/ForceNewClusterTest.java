package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.AncestryTable;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.Forcing;
import io.quorate.node.members.MemberGoneException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member continues its cluster alone, after the majority is lost. */
class ForceNewClusterTest extends SimulatedCluster {
  private static List<Long> ids(Node node) {
    return node.state().members().stream().map(ClusterMember::id).toList();
  }

  private Node startForced(long id) {
    return startForced(id, Forcing.FLAG);
  }

  private Node startForced(long id, Forcing how) {
    forcing = how;
    Node node = start(id);
    forcing = Forcing.NONE;
    return node;
  }

  private List<Fork> forks(Node node) {
    readIndex(node);
    return node.readAccess().read(view -> AncestryTable.read(view).forks());
  }

  private void writeAndLoseTheCluster() {
    bootstrap(3);
    put(leader(), "a", "1");
    readIndex(nodes.get(1L));
    stopAll();
  }

  @Test
  void theFlagRecordsOneForkHoweverOftenTheMemberStarts() {
    writeAndLoseTheCluster();
    List<Fork> first = forks(startForced(1));
    assertThat(first)
        .singleElement()
        .extracting(Fork::cluster, Fork::parent, Fork::revision, Fork::firstRevision, Fork::cause)
        .containsExactly(CLUSTER, CLUSTER, 2L, 2L, Ancestry.Cause.FORCED_CLUSTER);
    // Only the log knows that the member is alone.
    kill(1);
    assertThat(forks(startForced(1))).isEqualTo(first);
    stop(1);
    assertThat(forks(startForced(1))).isEqualTo(first);
  }

  @Test
  void aForkIsTheSameAfterARebuildFromTheLogAndOnANewMember() throws IOException {
    writeAndLoseTheCluster();
    Node alone = startForced(1, Forcing.COMMAND);
    put(alone, "b", "2");
    List<Fork> forks = forks(alone);
    long first = forks.getFirst().firstRevision();
    assertThat(first).isGreaterThan(1_000_000_000);
    stop(1);
    LmdbStore.discard(store(1));
    Node rebuilt = start(1);
    assertThat(forks(rebuilt)).isEqualTo(forks);
    add(4, false);
    Node added = start(4, rebuilt.state().members(), true);
    assertThat(keys(added)).containsExactly("a=1", "b=2");
    assertThat(forks(added)).isEqualTo(forks);
    assertThat(added.readAccess().read(StoreView::revision)).isEqualTo(first + 1);
    assertThat(added.readAccess().read(StoreView::compacted)).isEqualTo(first);
  }

  @Test
  void aFormerLeaderDoesNotClaimToHaveInheritedItsUncommittedWrites() {
    bootstrap(3);
    Node leader = leader();
    long id = leader.memberId();
    put(leader, "a", "1");
    members.keySet().stream().filter(other -> other != id).forEach(this::kill);
    var _ = beginPut(leader, "b", "2");
    await(() -> !leader.state().isLeader());
    stop(id);

    Fork fork = forks(startForced(id)).getFirst();
    assertThat(fork.revision()).isEqualTo(3);
    assertThat(fork.inherited()).isLessThan(3);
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
