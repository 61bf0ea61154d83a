package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.peer.LogCapture;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.node.threads.RelayPool;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.testkit.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Test;

/** Tests clusters of whole members. */
class ClusterTest extends InProcessCluster {
  private static final int WRITES_IN_A_MOVE = 3_000;

  @Test
  void readsWritesOfAllMembersOnEachMember() throws IOException {
    bootstrap(3);
    List<String> expected = new ArrayList<>();
    for (Node node : nodes.values()) {
      put(node, "k" + node.memberId(), "v");
      expected.add("k" + node.memberId() + "=v");
    }
    for (Node node : nodes.values()) {
      assertThat(keys(node)).isEqualTo(expected);
    }
    assertThat(nodes.values()).extracting(ClusterTest::hash).containsOnly(hash(leader()));
  }

  @Test
  void replacesAStoppedLeaderWhichRejoinsLater() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    long old = leader().memberId();
    stop(old);
    put(leader(), "b", "2");
    put(follower(), "c", "3");
    Node back = start(old, List.of(), false);
    await().until(back::hasLeader);
    assertThat(keys(back)).containsExactly("a=1", "b=2", "c=3");
  }

  @Test
  void cleanStopLeavesNothingToReplay() throws IOException {
    bootstrap(1);
    put(leader(), "a", "1");
    long revision = leader().revision();
    stop(1);
    assertThat(start(1, List.of(), false).parts.disk.meta().revision()).isEqualTo(revision);
  }

  @Test
  void logsInEtcdsWordsThatARestartedMemberReachesAnother() throws IOException {
    bootstrap(2);
    long restarted = follower().memberId();
    stop(restarted);
    try (LogCapture log = LogCapture.of("io.quorate.node.members")) {
      start(restarted, List.of(), false);
      await()
          .until(
              () -> log.lines().contains("established TCP streaming connection with remote peer"));
    }
  }

  @Test
  void servesNoRequestWithoutAQuorum() throws IOException {
    bootstrap(3);
    long last = follower().memberId();
    Node alone = nodes.get(last);
    await().until(alone.readiness()::isServing);
    for (long id : List.copyOf(nodes.keySet())) {
      if (id != last) {
        stop(id);
      }
    }
    await().until(() -> !alone.hasLeader());
    assertThat(alone.readiness().isServing()).isFalse();
    KvOp put = new KvOp.Put(Bytes.utf8("a"), Bytes.utf8("1"), 0, false, false, false);
    CompletionStage<CommandResponse> write =
        alone.requests().propose(new StateMachineCommand.Write(put));
    var read = alone.requests().readIndex();
    await().during(Duration.ofSeconds(1)).until(() -> !write.toCompletableFuture().isDone());
    assertThat(read.toCompletableFuture()).isNotDone();
    for (long id = 1; id <= 3; id++) {
      if (id != last) {
        start(id, List.of(), false);
      }
    }
    // On a slow machine the waiting requests may have timed out; new ones are served.
    assertThat(ends(write)).isIn("done", EtcdError.TIMEOUT.text());
    assertThat(ends(read)).isIn("done", EtcdError.TIMEOUT.text());
    put(leader(), "b", "2");
    assertThat(keys(alone)).contains("b=2");
  }

  private static String ends(CompletionStage<?> stage) {
    return stage
        .handle((done, failure) -> failure == null ? "done" : EtcdExceptions.of(failure).text())
        .toCompletableFuture()
        .orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS)
        .join();
  }

  @Test
  void sendsASnapshotToANewVoter() throws IOException {
    bootstrap(3);
    putMany(200);
    members.put(4L, member(4, false));
    CommandResponse.Members after =
        (CommandResponse.Members) join(follower().cluster().changes().add(members.get(4L)));
    assertThat(after.members()).hasSize(4);
    Node fourth = start(4, new ArrayList<>(members.values()), true);
    await().until(fourth::hasLeader);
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
  void stopsARemovedMemberForEver() throws IOException {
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
  void stopsAMemberThatWasRemovedWhileItWasDown() throws IOException {
    bootstrap(3);
    long id = follower().memberId();
    stop(id);
    join(leader().cluster().changes().remove(id));
    Node again = start(id, List.of(), false);
    assertThat(join(again.failed())).isInstanceOf(MemberGoneException.class);
  }

  @Test
  void dialsNoMemberThatHasYetToStartForRepeatedRequests() throws IOException {
    bootstrap(1);
    add(member(2, true));
    assertThatThrownBy(() -> join(leader().cluster().fleetPortOf(2)))
        .hasMessageContaining("no connection to member 2");
  }

  @Test
  void promotesALearnerInSyncThroughAnyMember() throws IOException {
    bootstrap(3);
    members.put(4L, member(4, true));
    add(members.get(4L));
    assertThat(refusal(follower().cluster().changes().promote(4)))
        .isEqualTo(EtcdError.LEARNER_NOT_READY);
    Node learner = start(4, new ArrayList<>(members.values()), true);
    await().until(learner::hasLeader);
    await().until(() -> join(leader().cluster().progressOf(4)) >= 90);
    CommandResponse.Members after =
        (CommandResponse.Members) join(follower().cluster().changes().promote(4));
    assertThat(after.members().get(3).learner()).isFalse();
    assertThat(refusal(leader().cluster().changes().promote(4)))
        .isEqualTo(EtcdError.MEMBER_NOT_LEARNER);
    assertThat(refusal(leader().cluster().changes().promote(9)))
        .isEqualTo(EtcdError.MEMBER_NOT_FOUND);
  }

  @Test
  void promotesLearnersAutomaticallyIfConfigured() throws IOException {
    autoPromote = true;
    bootstrap(3);
    members.put(4L, member(4, true));
    add(members.get(4L));
    Node learner = start(4, new ArrayList<>(members.values()), true);
    await().until(() -> learner.state().members().stream().anyMatch(m -> m.id() == 4));
    await().until(() -> learner.state().members().stream().noneMatch(ClusterMember::learner));
    put(learner, "a", "1");
  }

  @Test
  void transfersLeadershipToTheRequestedMember() throws IOException {
    bootstrap(3);
    long target = follower().memberId();
    assertThat(refusal(follower().cluster().moveLeader(target))).isEqualTo(EtcdError.NOT_LEADER);
    assertThat(refusal(leader().cluster().moveLeader(9)))
        .isEqualTo(EtcdError.BAD_LEADER_TRANSFEREE);
    moveLeader(target);
    await().until(() -> leader().memberId() == target);
    put(leader(), "a", "1");
  }

  @Test
  void losesNoWriteDuringLeadershipTransfers() throws IOException {
    bootstrap(3);
    KvOp count = new KvOp.Put(Bytes.utf8("n"), Bytes.EMPTY, 0, false, false, false);
    List<CompletionStage<CommandResponse>> writes = new ArrayList<>();
    for (long to = 1; to <= 3; to++) {
      long transferee = to;
      CompletableFuture<Void> moved = CompletableFuture.runAsync(() -> moveLeader(transferee));
      int most = writes.size() + WRITES_IN_A_MOVE;
      while (!moved.isDone()) {
        if (writes.size() < most) {
          nodes
              .values()
              .forEach(
                  node ->
                      writes.add(node.requests().propose(new StateMachineCommand.Write(count))));
        }
      }
      join(moved);
    }
    writes.forEach(InProcessCluster::join);
    readIndex(leader());
    KvOpResult.Range found =
        leader()
            .store()
            .read(
                view ->
                    RangeReader.execute(view, KvOp.Range.of(new KeyRange(Bytes.utf8("n"), null))));
    assertThat(found.kvs().get(0).version()).as("each once").isEqualTo(writes.size());
  }

  @Test
  void sendsValuesLargerThanAFrameInASnapshot() throws IOException {
    bootstrap(3);
    byte[] large = new byte[3 << 19];
    for (int i = 0; i < 4; i++) {
      KvOp put = new KvOp.Put(Bytes.utf8("large" + i), Bytes.wrap(large), 0, false, false, false);
      join(leader().requests().propose(new StateMachineCommand.Write(put)));
    }
    members.put(4L, member(4, false));
    add(members.get(4L));
    Node fourth = start(4, new ArrayList<>(members.values()), true);
    await().until(fourth::hasLeader);
    assertThat(keys(fourth)).hasSize(4);
    assertThat(hash(fourth)).isEqualTo(hash(leader()));
  }

  @Test
  void joinsAfterARestartBeforeTheFirstSnapshot() throws IOException {
    bootstrap(3);
    members.put(4L, member(4, true));
    add(members.get(4L));
    List<ClusterMember> others = new ArrayList<>(members.values()).subList(0, 3);
    Node first = start(4, others, true);
    stop(4);
    assertThat(first.failed().toCompletableFuture()).isNotDone();
    Node again = start(4, others, true);
    await().until(again::hasLeader);
  }

  @Test
  void findsALeaderThatJoinedWhileTheMemberWasDown() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    long away = follower().memberId();
    stop(away);
    members.put(4L, member(4, false));
    add(members.get(4L));
    Node joined = start(4, new ArrayList<>(members.values()), true);
    await().until(joined::hasLeader);
    long other =
        nodes.keySet().stream()
            .filter(id -> id != 4 && id != leader().memberId())
            .findFirst()
            .get();
    join(leader().cluster().changes().remove(other));
    stop(other);
    await().until(() -> !leader().cluster().connectedFor(4).isZero());
    moveLeader(4);
    Node back = start(away, List.of(), false);
    await().until(back::hasLeader);
    // The leader sends a snapshot, since its log begins with its own. Of a write that the snapshot
    // already contains, this member would never learn the outcome.
    assertThat(keys(back)).containsExactly("a=1");
    put(back, "b", "2");
    assertThat(keys(back)).containsExactly("a=1", "b=2");
  }

  @Test
  void leaderWhoseDiskHangsHandsOver() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    Node hanging = leader();
    CompletableFuture<Void> disk = new CompletableFuture<>();
    JournalRegistry.get(Adapter.toClassic(hanging.threads().system()))
        .observeWrites((bytes, writeNanos, syncNanos) -> RelayPool.runLongTask(disk::join));
    try {
      put(follower(), "b", "2");
      await().until(() -> !hanging.state().isLeader() && !hanging.readiness().isServing());
    } finally {
      disk.complete(null);
    }
  }

  @Test
  void membersWithoutALeaderDoNotKeepDiallingEachOther() throws IOException {
    for (long id = 1; id <= 4; id++) {
      members.put(id, member(id, false));
    }
    listens.put(2L, portOf(members.get(2L)));
    AtomicInteger directions = new AtomicInteger();
    try (TcpProxy proxy =
        new TcpProxy(listens.get(2L)) {
          @Override
          protected Forwarder forwarder(boolean isTowards) {
            directions.incrementAndGet();
            return (piece, length, out) -> {
              out.write(piece, 0, length);
              return true;
            };
          }
        }) {
      proxy.begin();
      List<String> urls = List.of("http://127.0.0.1:" + proxy.port());
      members.put(2L, new ClusterMember(2, "m2", urls, List.of(), false));
      start(2, List.copyOf(members.values()), false);
      start(1, List.copyOf(members.values()), false);
      await().until(() -> directions.get() > 0);
      AtomicInteger seen = new AtomicInteger();
      // Longer than two of the intervals at which they ask each other for the members.
      await()
          .during(Duration.ofMillis(2_500))
          .until(() -> seen.getAndSet(directions.get()) == directions.get());
    }
  }

  @Test
  void findsAMemberThatComesBackAtAnotherUrl() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    stop(follower().memberId());
    long moved = leader().memberId();
    stop(moved);
    members.put(moved, member(moved, false));
    // Two of three members are down, and nobody has told the remaining one of the new URL.
    Node there = start(moved, List.of(), false);
    await().until(there::hasLeader);
    put(there, "b", "2");
    assertThat(keys(there)).containsExactly("a=1", "b=2");
  }

  @Test
  void findsALeaderWhoseUrlChangedWhileTheMemberWasDown() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    long away = follower().memberId();
    stop(away);
    long moved = leader().memberId();
    ClusterMember elsewhere = member(moved, false);
    join(leader().cluster().changes().update(moved, elsewhere.peerUrls()));
    stop(moved);
    members.put(moved, elsewhere);
    // Two of three members are down. The remaining one has no quorum until the first one is back,
    // at its new URL.
    Node there = start(moved, List.of(), false);
    await().until(there::hasLeader);
    if (!there.state().isLeader()) {
      await().until(() -> !leader().cluster().connectedFor(moved).isZero());
      moveLeader(moved);
    }
    Node back = start(away, List.of(), false);
    // The member hears from the leader, but connects to its old URL. A write waits until there is
    // a connection.
    await().until(back::hasLeader);
    put(back, "b", "2");
    assertThat(keys(back)).containsExactly("a=1", "b=2");
  }
}
