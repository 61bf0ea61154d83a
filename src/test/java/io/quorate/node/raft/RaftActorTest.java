package io.quorate.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.WaitLimit;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogPosition;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.apply.ApplyActor;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.request.LeaseRevocations;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.request.RaftInbox;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.time.Clock;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the actor of member 1 with a real journal. The test plays the other members and the state
 * machine, and no tick passes.
 */
class RaftActorTest {
  private static final Membership ALONE = Membership.of(Set.of(1L));
  private static final Membership THREE = Membership.of(Set.of(1L, 2L, 3L));
  private static final long BYTES_MAX = 1 << 20;

  private final RaftInbox inbox = new RaftInbox();
  private final Surroundings world = new Surroundings();

  /** Writes of the journal are not confirmed until this is complete. */
  private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  @TempDir Path dir;
  private ActorTestKit kit;
  private TestProbe<ApplyActor.Command> apply;
  private ActorRef<RaftCommand> raft;

  /** Records what the actor sends and reports. */
  private static final class Surroundings implements RaftTransport, RaftOwner {
    @Override
    public long timeToLog() {
      return -1;
    }

    final List<Message> sent = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> suspended = new CompletableFuture<>();
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    volatile RaftStatus status = RaftStatus.NONE;

    @Override
    public void send(List<Message> messages) {
      sent.addAll(messages);
    }

    @Override
    public void updateMembers(List<ClusterMember> members) {}

    @Override
    public void onOffer(long leader, LeaderPriority.Offer offer) {}

    @Override
    public void onSuccessor(long member) {}

    @Override
    public boolean isReachable(long member) {
      return true;
    }

    @Override
    public void onStatus(RaftStatus next) {
      status = next;
    }

    @Override
    public void onHeartbeatLate() {}

    @Override
    public void onSuspended() {
      suspended.complete(null);
    }

    @Override
    public void onRepaired() {}

    @Override
    public void onRemoved() {}

    @Override
    public void onFailure(Throwable cause) {
      failure.complete(cause);
    }
  }

  @BeforeEach
  void startSystem() {
    kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                    Map.of(
                        "quorate.journal.dir", dir.resolve("journal").toString(),
                        "quorate.node.reader-dispatcher", "pekko.actor.default-dispatcher",
                        "quorate.node.short-reader-dispatcher", "pekko.actor.default-dispatcher",
                        "pekko.loglevel", "WARNING"))
                .withFallback(ConfigFactory.defaultReference()));
    apply = kit.createTestProbe();
    JournalRegistry.get(Adapter.toClassic(kit.system()))
        .observeWrites((bytes, writeNanos, syncNanos) -> disk.join());
  }

  @AfterEach
  void stopSystem() {
    disk.complete(null);
    kit.shutdownTestKit();
  }

  private void start(SnapshotMeta store, Optional<ConfChange> forced) {
    raft =
        kit.spawn(
            RaftActor.create(
                new RaftActor.Settings(
                    new RaftConfig(1, 10, 1, true, RaftConfig.Limits.DEFAULT),
                    Duration.ofHours(1),
                    new RaftRecovery.StoreState(RaftRecovery.Origin.APPLIED, store),
                    false,
                    NodeLimits.DEFAULT,
                    0,
                    false,
                    1,
                    forced),
                new RaftActor.Dependencies(
                    inbox,
                    new PendingProposals(1, 0, Long.MAX_VALUE / 4, () -> BYTES_MAX, inbox),
                    new PendingReads(Runnable::run, Long.MAX_VALUE / 4, 1),
                    new LeaseRevocations(),
                    ProposalObserver.NONE,
                    apply.getRef(),
                    world,
                    world,
                    DiskSpace.withoutWaiting(dir),
                    () -> 0,
                    HeapHolder.unlimited().claim(HeapUse.LOG),
                    Clock.SYSTEM)));
  }

  private void bootstrap(Membership members) {
    start(new SnapshotMeta(1, 1, members), Optional.empty());
  }

  private void runAsFollower() {
    bootstrap(THREE);
    await().until(world.suspended::isDone);
    raft.tell(new RaftCommand.Resume(0));
  }

  private void receive(Message message) {
    raft.tell(new RaftCommand.Received(message));
  }

  /** The term after all earlier messages are handled; -1 during the recovery. */
  private long term() {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    raft.tell(new RaftCommand.Ask<>(RaftCore::term, -1L, answer));
    return answer.orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }

  private List<LogEntry> committed() {
    return apply.expectMessageClass(ApplyActor.Committed.class, WaitLimit.MAX).entries();
  }

  private static Message.Vote vote(long term) {
    return new Message.Vote(2, 1, term, new LogPosition(1, 1, 1, 1), false);
  }

  @Test
  void electionTimeoutWaitsForTheVoteToBeDurable() {
    runAsFollower();
    await().until(() -> term() == 1);
    disk = new CompletableFuture<>();
    receive(vote(2));
    for (int i = 0; i < 100; i++) {
      raft.tell(RaftCommand.Signal.TICK);
    }
    assertThat(term()).isEqualTo(2);
    assertThat(world.sent).noneMatch(Message.PreVote.class::isInstance);
  }

  @Test
  void dropsMessagesUntilTheResetOfTheLogIsDurable() {
    disk = new CompletableFuture<>();
    bootstrap(ALONE);
    await().until(() -> disk.getNumberOfDependents() > 0);
    receive(new Message.Heartbeat(2, 1, 7, 0, 0));
    assertThat(term()).isEqualTo(-1);
    assertThat(world.status).isEqualTo(RaftStatus.NONE);
    disk.complete(null);
    await().until(() -> world.status.role() == RoleKind.LEADER);
    assertThat(term()).isEqualTo(2);
  }

  @Test
  void commitsAProposalThatArrivedDuringTheRecovery() {
    inbox.put(RaftInbox.Proposal.command(1, Bytes.utf8("early")));
    bootstrap(ALONE);
    List<LogEntry> entries = committed();
    while (entries.get(entries.size() - 1).index() < 3) {
      entries = committed();
    }
    assertThat(entries.get(entries.size() - 1).data()).isEqualTo(Bytes.utf8("early"));
  }

  @Test
  void proposalsWaitInOrderUntilTheLeaderHasRoom() {
    Bytes filling = Bytes.utf8("f".repeat((int) RaftConfig.Limits.DEFAULT.proposalBytesMax()));
    Bytes first = Bytes.utf8("1".repeat((int) BYTES_MAX));
    inbox.put(RaftInbox.Proposal.command(1, filling));
    inbox.put(RaftInbox.Proposal.command(2, first));
    inbox.put(RaftInbox.Proposal.command(3, Bytes.utf8("second")));
    bootstrap(ALONE);
    await().until(() -> world.status.commit() == 3);

    List<Integer> sizes = new ArrayList<>();
    while (sizes.size() < 4) {
      committed().forEach(entry -> sizes.add(entry.data().size()));
      raft.tell(new RaftCommand.Applied(1 + sizes.size(), List.of(), false));
    }

    assertThat(sizes).containsExactly(0, filling.size(), first.size(), 6);
  }

  @Test
  void aChangeWaitsUntilTheCommittedOneBeforeItIsApplied() {
    ConfChange add = changeOf(ConfChange.Op.ADD_LEARNER);
    ConfChange remove = changeOf(ConfChange.Op.REMOVE);
    inbox.put(RaftInbox.Proposal.change(1, add));
    bootstrap(ALONE);
    // A membership change is handed out only once its commit index is durable.
    long handedOut = 0;
    while (handedOut < 3) {
      handedOut = committed().getLast().index();
    }

    raft.tell(new RaftCommand.Applied(2, List.of(), false));
    inbox.put(RaftInbox.Proposal.change(2, remove));
    raft.tell(new RaftCommand.Applied(3, List.of(new ApplyActor.ConfChanged(3, add)), false));

    await().until(() -> world.status.commit() == 4);
  }

  private static ConfChange changeOf(ConfChange.Op op) {
    return new ConfChange(ConfChange.Mode.AUTO, List.of(new ConfChange.Step(op, 2)), Bytes.EMPTY);
  }

  @Test
  void stopsIfTheLogLacksEntriesOfTheStore() {
    start(new SnapshotMeta(5, 2, THREE), Optional.empty());
    apply.expectTerminated(raft, WaitLimit.MAX);
    assertThat(world.failure.getNow(null))
        .hasMessage("journal ends at 0, but the store holds entry 5");
  }

  @Test
  void stopsIfTheJournalCannotBeOpened() throws IOException {
    Files.createFile(dir.resolve("journal"));
    bootstrap(THREE);
    apply.expectTerminated(raft, WaitLimit.MAX);
    assertThat(world.failure).isDone();
  }

  @Test
  void doesNotVoteWithAnEmptyLogUntilItIsResumed() {
    bootstrap(THREE);
    await().until(world.suspended::isDone);
    receive(vote(2));
    assertThat(term()).isEqualTo(1);
    raft.tell(new RaftCommand.Resume(0));
    receive(vote(2));
    assertThat(term()).isEqualTo(2);
  }

  @Test
  void sendsAVoteOnlyOnceItIsDurable() {
    runAsFollower();
    disk = new CompletableFuture<>();
    receive(vote(2));
    assertThat(term()).isEqualTo(2);
    assertThat(world.sent).isEmpty();
    disk.complete(null);
    await().until(() -> !world.sent.isEmpty());
    assertThat(world.sent).containsExactly(new Message.VoteReply(1, 2, 2, true, 1, 1));
  }

  @Test
  void installsASnapshotInTheStoreBeforeItAcknowledgesIt() throws IOException {
    runAsFollower();
    try (LmdbStore store = new LmdbStore(Files.createDirectory(dir.resolve("store")), 1 << 24);
        StoreImport content = store.imports().begin()) {
      Message.InstallSnapshot snapshot =
          new Message.InstallSnapshot(2, 1, 2, new SnapshotMeta(9, 2, THREE));
      raft.tell(new RaftCommand.SnapshotArrived(snapshot, content, false));
      assertThat(apply.receiveMessage(WaitLimit.MAX)).isEqualTo(new ApplyActor.Install(content));
      assertThat(term()).isEqualTo(2);
      assertThat(world.sent).isEmpty();
      raft.tell(new RaftCommand.Installed(9));
      await().until(() -> !world.sent.isEmpty());
      assertThat(world.sent).containsExactly(new Message.AppendReply(1, 2, 2, 9, true, 0, 0));
    }
  }

  @Test
  void discardsTheSnapshotOfADeposedLeader() throws IOException {
    runAsFollower();
    receive(new Message.Heartbeat(3, 1, 3, 0, 0));
    try (LmdbStore store = new LmdbStore(Files.createDirectory(dir.resolve("store")), 1 << 24)) {
      long before = files();
      Message.InstallSnapshot snapshot =
          new Message.InstallSnapshot(2, 1, 2, new SnapshotMeta(9, 2, THREE));
      StoreImport content = store.imports().begin();
      assertThat(files()).isGreaterThan(before);
      raft.tell(new RaftCommand.SnapshotArrived(snapshot, content, false));
      await().until(() -> files() == before);
    }
  }

  private long files() {
    return dir.resolve("store").toFile().list().length;
  }

  @Test
  void aForcedMemberIgnoresOthersUntilItIsAloneAndThenLeads() {
    ConfChange forced = ConfChange.forced(1, Bytes.EMPTY);
    start(new SnapshotMeta(1, 1, THREE), Optional.of(forced));
    assertThat(committed()).extracting(LogEntry::index).containsExactly(2L);
    raft.tell(new RaftCommand.Resume(0));
    receive(new Message.Heartbeat(2, 1, 7, 0, 0));
    assertThat(term()).isEqualTo(2);
    raft.tell(new RaftCommand.Applied(2, List.of(new ApplyActor.ConfChanged(2, forced)), false));
    await().until(() -> world.status.role() == RoleKind.LEADER);
  }
}
