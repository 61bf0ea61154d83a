package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.net.peer.LogCapture;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MemberGoneException;
import io.quorate.storage.journal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clusters of whole members. */
class ClusterTest extends SimulatedCluster {
  private static final int LEADER_KILLS = 5;
  private static final Duration REQUEST_INTERVAL = Duration.ofMillis(1);

  @Test
  void readsWritesOfAllMembersOnEachMember() {
    bootstrap(3);
    List<String> expected = new ArrayList<>();
    for (Node node : nodes.values()) {
      put(node, "k" + node.memberId(), "v");
      expected.add("k" + node.memberId() + "=v");
    }
    for (Node node : nodes.values()) {
      assertThat(keys(node)).isEqualTo(expected);
    }
    assertThat(nodes.values()).extracting(this::hash).containsOnly(hash(leader()));
  }

  @Test
  void replacesAStoppedLeaderWhichRejoinsLater() {
    bootstrap(3);
    put(leader(), "a", "1");
    long old = leader().memberId();
    stop(old);
    put(leader(), "b", "2");
    put(follower(), "c", "3");
    Node back = start(old, List.of(), false);
    await(back::hasLeader);
    assertThat(keys(back)).containsExactly("a=1", "b=2", "c=3");
  }

  @Test
  void cleanStopLeavesNothingToReplay() {
    bootstrap(1);
    put(leader(), "a", "1");
    long revision = leader().revision();
    stop(1);
    assertThat(start(1, List.of(), false).parts.disk.meta().revision()).isEqualTo(revision);
  }

  @Test
  void logsInEtcdsWordsThatARestartedMemberReachesAnother() {
    bootstrap(2);
    long restarted = follower().memberId();
    stop(restarted);
    try (LogCapture log = LogCapture.of("io.quorate.node.members")) {
      start(restarted, List.of(), false);
      await(() -> log.lines().contains("established TCP streaming connection with remote peer"));
    }
  }

  @Test
  void servesNoRequestWithoutAQuorum() {
    bootstrap(3);
    Node alone = follower();
    await(alone.readiness()::isServing);
    List<Long> others = nodes.keySet().stream().filter(id -> id != alone.memberId()).toList();
    others.forEach(this::stop);
    await(() -> !alone.hasLeader());
    assertThat(alone.readiness().isServing()).isFalse();
    var write = beginPut(alone, "a", "1").toCompletableFuture();
    var read = alone.requests().readIndex().toCompletableFuture();
    assertHolds(Duration.ofSeconds(1), () -> !write.isDone() && !read.isDone());
    others.forEach(id -> start(id, List.of(), false));
    join(write);
    join(read);
    assertThat(keys(alone)).containsExactly("a=1");
  }

  /** A request that the old leader took with it must not wait for its time-out. */
  @Test
  void noRequestTimesOutWhenTheLeaderIsKilled() {
    bootstrap(3);
    for (int round = 0; round < LEADER_KILLS; round++) {
      nodes.values().forEach(this::readIndex);
      Node old = leader();
      Node through = follower();
      List<CompletionStage<?>> requests = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        requests.add(beginPut(through, "k", "v"));
        requests.add(through.requests().readIndex());
        pass(REQUEST_INTERVAL);
        if (i == 10) {
          kill(old.memberId());
        }
      }
      for (CompletionStage<?> request : requests) {
        String outcome = join(request.handle((done, failure) -> String.valueOf(failure)));
        assertThat(outcome).doesNotContain(EtcdError.TIMEOUT.text());
      }
      start(old.memberId());
    }
  }

  @Test
  void sendsASnapshotToANewVoter() {
    bootstrap(3);
    putMany(200);
    CommandResponse.Members after =
        (CommandResponse.Members) join(follower().cluster().changes().add(declare(4, false)));
    assertThat(after.members()).hasSize(4);
    Node fourth = startJoining(4);
    await(fourth::hasLeader);
    assertThat(keys(fourth)).hasSize(200);
    assertThat(hash(fourth)).isEqualTo(hash(leader()));
    assertThat(fourth.store().keyCount()).hasValue(200);
    put(fourth, "z", "1");
    assertThat(keys(leader())).hasSize(201);
    stop(4);
    Node again = start(4, List.of(), true);
    assertThat(keys(again)).hasSize(201);
    assertThat(again.store().keyCount()).hasValue(201);
  }

  @Test
  void stopsARemovedMemberForEver() {
    bootstrap(3);
    Node gone = follower();
    put(gone, "a", "1");
    long id = gone.memberId();
    join(leader().cluster().changes().remove(id));
    assertThat(join(gone.failed())).isInstanceOf(MemberGoneException.class);
    stop(id);
    put(leader(), "b", "2");
    Node again = start(id, List.of(), false);
    assertThat(join(again.failed())).isInstanceOf(MemberGoneException.class);
    assertThat(keys(leader())).containsExactly("a=1", "b=2");
  }

  @Test
  void stopsAMemberThatWasRemovedWhileItWasDown() {
    bootstrap(3);
    long id = follower().memberId();
    stop(id);
    join(leader().cluster().changes().remove(id));
    Node again = start(id, List.of(), false);
    assertThat(join(again.failed())).isInstanceOf(MemberGoneException.class);
  }

  @Test
  void dialsNoMemberThatHasYetToStartForRepeatedRequests() {
    bootstrap(1);
    add(2, true);
    assertThatThrownBy(() -> join(leader().cluster().fleetPortOf(2)))
        .hasMessageContaining("no connection to member 2");
  }

  @Test
  void promotesALearnerInSyncThroughAnyMember() {
    bootstrap(3);
    add(4, true);
    assertThat(refusal(follower().cluster().changes().promote(4)))
        .isEqualTo(EtcdError.LEARNER_NOT_READY);
    Node learner = startJoining(4);
    await(learner::hasLeader);
    await(() -> join(leader().cluster().progressOf(4)) >= 90);
    CommandResponse.Members after =
        (CommandResponse.Members) join(follower().cluster().changes().promote(4));
    assertThat(after.members().get(3).learner()).isFalse();
    assertThat(refusal(leader().cluster().changes().promote(4)))
        .isEqualTo(EtcdError.MEMBER_NOT_LEARNER);
    assertThat(refusal(leader().cluster().changes().promote(9)))
        .isEqualTo(EtcdError.MEMBER_NOT_FOUND);
  }

  @Test
  void promotesLearnersAutomaticallyIfConfigured() {
    autoPromote = true;
    bootstrap(3);
    add(4, true);
    Node learner = startJoining(4);
    await(() -> learner.state().members().stream().anyMatch(m -> m.id() == 4));
    await(() -> learner.state().members().stream().noneMatch(ClusterMember::learner));
    put(learner, "a", "1");
  }

  @Test
  void transfersLeadershipToTheRequestedMember() {
    bootstrap(3);
    long target = follower().memberId();
    assertThat(refusal(follower().cluster().moveLeader(target))).isEqualTo(EtcdError.NOT_LEADER);
    assertThat(refusal(leader().cluster().moveLeader(9)))
        .isEqualTo(EtcdError.BAD_LEADER_TRANSFEREE);
    moveLeader(target);
    await(() -> leader().memberId() == target);
    put(leader(), "a", "1");
  }

  @Test
  void losesNoWriteDuringLeadershipTransfers() {
    bootstrap(3);
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (int moves = 0; moves < 3; moves++) {
      long to = leader().memberId() % 3 + 1;
      CompletableFuture<Long> moved = leader().cluster().moveLeader(to).toCompletableFuture();
      while (!moved.isDone()) {
        nodes.values().forEach(node -> writes.add(beginPut(node, "n", "")));
        pass(REQUEST_INTERVAL.dividedBy(10));
      }
      join(moved);
    }
    writes.forEach(this::join);
    readIndex(leader());
    assertThat(leader().revision()).as("each write once").isEqualTo(1 + writes.size());
  }

  @Test
  void joinsAfterARestartBeforeTheFirstSnapshot() {
    bootstrap(3);
    add(4, true);
    List<ClusterMember> others = new ArrayList<>(members.values()).subList(0, 3);
    Node first = start(4, others, true);
    stop(4);
    assertThat(first.failed().toCompletableFuture()).isNotDone();
    Node again = start(4, others, true);
    await(again::hasLeader);
  }

  @Test
  void catchesUpAfterAllKnownMembersWereReplaced() {
    bootstrap(1);
    publish(1);
    grow(2, false);
    Node learner = grow(3, true);
    put(learner, "a", "1");
    stop(3);
    Node successor = grow(4, false);
    moveLeader(4);
    for (long id : List.of(1L, 2L)) {
      join(successor.cluster().changes().remove(id));
      stop(id);
    }
    put(successor, "b", "2");
    Node back = start(3, List.of(), false);
    await(back::hasLeader);
    assertThat(keys(back)).containsExactly("a=1", "b=2");
  }

  @Test
  void asksNoUnknownMemberBeforeItKnowsItsIncarnation() {
    declareVoters(2);
    start(1);
    start(3, List.of(declare(3, false)), false);
    assertThat(asksBack(Incarnation.UNKNOWN)).isFalse();
    assertThat(asksBack(101)).isFalse();
  }

  @Test
  void asksAnUnknownMemberOnlyOfItsOwnIncarnation() {
    bootstrap(2);
    publish(1);
    stop(2);
    await(() -> !nodes.get(1L).hasLeader());
    start(3, List.of(declare(3, false)), false);
    long own = nodes.get(1L).state().summary().incarnation();
    assertThat(asksBack(Incarnation.UNKNOWN)).isFalse();
    assertThat(asksBack(own + 1)).isFalse();
    assertThat(asksBack(own)).isTrue();
  }

  /** Whether member 1 asks member 3, which contacts it with {@code incarnation}. */
  private boolean asksBack(long incarnation) {
    ClusterMembers sender =
        new ClusterMembers(CLUSTER, incarnation, List.of(members.get(3L)), List.of());
    nodes.get(1L).cluster().heardFrom(sender);
    pass(Duration.ofSeconds(2));
    return machines.get(3L).urlRequests > 0;
  }

  @Test
  void findsALeaderThatJoinedWhileTheMemberWasDown() {
    bootstrap(3);
    put(leader(), "a", "1");
    long away = follower().memberId();
    stop(away);
    Node joined = grow(4, false);
    long other =
        nodes.keySet().stream()
            .filter(id -> id != 4 && id != leader().memberId())
            .findFirst()
            .get();
    join(leader().cluster().changes().remove(other));
    stop(other);
    await(() -> !leader().cluster().connectedFor(4).isZero());
    moveLeader(4);
    Node back = start(away, List.of(), false);
    await(back::hasLeader);
    // The leader sends a snapshot, since its log begins with its own. Of a write that the snapshot
    // already contains, this member would never learn the outcome.
    assertThat(keys(back)).containsExactly("a=1");
    put(back, "b", "2");
    assertThat(keys(back)).containsExactly("a=1", "b=2");
  }

  @Test
  void leaderWhoseDiskHangsHandsOver() {
    bootstrap(3);
    put(leader(), "a", "1");
    Node hanging = leader();
    machines.get(hanging.memberId()).disk().isHung = true;
    put(follower(), "b", "2");
    await(() -> !hanging.state().isLeader() && !hanging.readiness().isServing());
  }

  @Test
  void membersWithoutALeaderDoNotKeepDiallingEachOther() {
    declareVoters(4);
    start(2);
    Node first = start(1);
    await(() -> first.cluster().isReachable(2));
    // They ask each other for the members each second.
    assertHolds(Duration.ofSeconds(5), () -> machines.get(2L).urlRequests == 0);
  }

  @Test
  void startingMemberOpensNoExtraTlsConnections(@TempDir Path files) throws IOException {
    TestAuthority authority = new TestAuthority("ours");
    peerTls =
        TlsContext.open(
            TestAuthority.mutual(
                authority.issue(files, "m1", "127.0.0.1"),
                authority.writeTo(files.resolve("ca.pem"))));
    declareVoters(3);
    start(1);
    assertHolds(Duration.ofSeconds(9), () -> machines.get(1L).urlRequestsSent == 0);
    await(() -> machines.get(1L).urlRequestsSent > 0);
  }

  @Test
  void findsAMemberThatComesBackAtAnotherUrl() {
    bootstrap(3);
    put(leader(), "a", "1");
    stop(follower().memberId());
    long moved = leader().memberId();
    stop(moved);
    declare(moved, false);
    // Two of three members are down, and nobody has told the remaining one of the new URL.
    Node there = start(moved, List.of(), false);
    await(there::hasLeader);
    put(there, "b", "2");
    assertThat(keys(there)).containsExactly("a=1", "b=2");
  }

  @Test
  void findsALeaderWhoseUrlChangedWhileTheMemberWasDown() {
    bootstrap(3);
    put(leader(), "a", "1");
    long away = follower().memberId();
    stop(away);
    long moved = leader().memberId();
    join(leader().cluster().changes().update(moved, declare(moved, false).peerUrls()));
    stop(moved);
    // Two of three members are down. The remaining one has no quorum until the first one is back,
    // at its new URL.
    Node there = start(moved, List.of(), false);
    await(there::hasLeader);
    if (!there.state().isLeader()) {
      await(() -> !leader().cluster().connectedFor(moved).isZero());
      moveLeader(moved);
    }
    Node back = start(away, List.of(), false);
    // The member hears from the leader, but connects to its old URL. A write waits until there is
    // a connection.
    await(back::hasLeader);
    put(back, "b", "2");
    assertThat(keys(back)).containsExactly("a=1", "b=2");
  }

  @Test
  void aMemberThatHasNotStartedDoesNotLimitTheLeases() {
    bootstrap(3);
    add(4, true);
    assertThat(Heap.MAX_BYTES).isGreaterThan(256L << 20);
    ClusterHeap heap = leader().clusterHeap();
    assertHolds(Duration.ofSeconds(10), () -> heap.smallestBytes() == Heap.MAX_BYTES);
  }

  @Test
  void deletesOldLogSegmentsAlthoughEachRunLogsLittle() throws IOException {
    bootstrap(2);
    for (int run = 0; run < 2; run++) {
      restart(2);
      await(() -> nodes.values().stream().allMatch(Node::hasLeader));
      for (int mib = 0; mib < 10; mib++) {
        put(leader(), "a", "x".repeat(1 << 20));
      }
      pass(Duration.ofSeconds(15));
    }
    stop(2);
    assertThat(LogFiles.open(machines.get(2L).disk().exportedLog).content(0).prevIndex())
        .isGreaterThan(1);
  }
}
