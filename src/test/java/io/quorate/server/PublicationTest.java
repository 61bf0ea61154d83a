package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.request.RaftInbox;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PublicationTest {
  private static final long TIMEOUT_NANOS = Long.MAX_VALUE / 4;
  private static final int BYTES_MAX = 1 << 20;

  private final RaftInbox inbox = new RaftInbox();
  private final PendingProposals proposals =
      new PendingProposals(2, 0, TIMEOUT_NANOS, () -> BYTES_MAX, inbox);
  private final PendingReads reads = new PendingReads(Runnable::run, TIMEOUT_NANOS, 1);
  private final MemberState state = new MemberState(1, 2, List.of(), 1, Incarnation.UNKNOWN);
  private final RaftRequests requests =
      new RaftRequests(
          new RaftRequests.InFlight(
              inbox, proposals, reads, ProposalObserver.NONE, HeapHolder.unlimited()),
          state,
          () -> true,
          () -> CompletableFuture.completedFuture(true),
          command -> {},
          Clock.SYSTEM);

  private final ClusterMember self =
      new ClusterMember(2, "m2", List.of("http://p:1"), List.of("http://c:1"), false);
  private final List<Runnable> scheduled = new ArrayList<>();
  private boolean stopping;

  private CompletableFuture<Void> publish() {
    return new Publication(
            requests, state, self, (delay, task) -> scheduled.add(task), () -> stopping, () -> 7)
        .start()
        .toCompletableFuture();
  }

  @Test
  void retriesAfterAPauseUntilTheMemberStops() {
    CompletableFuture<Void> published = publish();
    failProposal();
    assertThat(reads.nextBatch()).as("no attempt before the pause").isZero();
    scheduled.remove(0).run();
    stopping = true;
    failProposal();
    assertThat(scheduled).isEmpty();
    assertThat(published).isNotDone();
  }

  private void failProposal() {
    reads.confirmed(reads.nextBatch(), 1, 1);
    proposals.failed(inbox.take(1, BYTES_MAX).get(0).id(), EtcdError.NO_LEADER.exception());
  }

  @Test
  void proposesOnceTheSnapshotOfAJoiningMemberIsInstalled() {
    CompletableFuture<Void> published = publish();
    // The leader has committed up to 9, and its log begins there.
    reads.confirmed(reads.nextBatch(), 9, 1);
    assertThat(inbox.isEmpty()).isTrue();
    reads.applied(9, false);
    List<RaftInbox.Proposal> proposed = inbox.take(10, BYTES_MAX);
    assertThat(proposed).hasSize(1);
    proposals.done(proposed.get(0).id(), new CommandResponse.Done(1));
    assertThat(published).isNotDone();
    reads.confirmed(reads.nextBatch(), 10, 10);
    assertThat(published).isCompleted();
  }
}
