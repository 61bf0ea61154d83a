package io.quorate.node.raft;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.ProposeResult;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SoleMember;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.request.LeaseRevocations;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.RaftInbox;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Passes the requests of this member's clients to {@link RaftCore}, except those that have timed
 * out. Without a leader all requests wait, as in etcd. They also wait while there is no link to the
 * leader, since a lost message is never answered. Used by the RaftActor's thread.
 */
final class RequestSubmitter {
  /** The most proposals that are passed to the core at once. */
  private static final int PROPOSALS_MAX = 4_096;

  /**
   * The most bytes that are passed to the core at once: they must fit into one message and into one
   * record of the journal.
   */
  private static final int PROPOSALS_BYTES_MAX = 1 << 20;

  /**
   * Ticks after which an unanswered ReadIndex request is repeated, since its message may be lost.
   */
  private static final int READ_RETRY_TICKS = 5;

  private final RaftInbox inbox;
  private final PendingProposals proposals;
  private final PendingReads reads;
  private final RaftTransport transport;
  private final SoleMember soleMember = new SoleMember();
  private final LeaseRevocations revocations;
  private final TimeStamper stamper;
  private final Executor responses;
  private int readTicks;
  private boolean refused;
  // The end of the log at the last call of noteAppended.
  private long noted = Long.MAX_VALUE;

  RequestSubmitter(RaftActor.Dependencies dependencies, TimeStamper stamper, Executor responses) {
    this.responses = responses;
    this.stamper = stamper;
    this.inbox = dependencies.inbox();
    this.proposals = dependencies.proposals();
    this.reads = dependencies.reads();
    this.revocations = dependencies.revocations();
    this.transport = dependencies.transport();
  }

  private boolean reachesLeader(RaftCore raft) {
    long leader = raft.leader();
    return leader == raft.id() || (leader != HardState.NOBODY && transport.isReachable(leader));
  }

  /** A tick has passed. */
  void tick(RaftCore raft, long nowNanos) {
    proposals.expire(nowNanos, inbox::ids, responses);
    reads.expire(nowNanos);
    // Otherwise timed out proposals would accumulate, and be proposed once that is possible.
    inbox.dropUnless(proposals::isPending);
    if (reachesLeader(raft) && !inbox.isEmpty()) {
      inbox.wake();
    }
    readTicks++;
    if (readTicks >= READ_RETRY_TICKS && reads.unanswered() != 0) {
      readTicks = 0;
      raft.readIndex(reads.unanswered());
    }
  }

  /**
   * Notes what a leader has appended, for whichever member. Called before each Ready is handled.
   */
  void noteAppended(RaftCore raft) {
    long last = raft.log().last();
    if (raft.roleKind() == RoleKind.LEADER && last > noted) {
      raft.log().entries(noted + 1, last, Long.MAX_VALUE).forEach(revocations::appended);
    }
    noted = last;
  }

  /** Begins the next round of reads if none is running. To be called before messages are sent. */
  void requestReadIndex(RaftCore raft, long applied) {
    reads.setImmediate(soleMember.canSkipReadIndex(raft, applied));
    long context = reads.nextBatch();
    if (context != 0) {
      readTicks = 0;
      // Without a leader the request is repeated once there is one, or times out.
      raft.readIndex(context);
    }
  }

  /** Role, leader or term have changed: requests to the old leader may never be answered. */
  void roleChanged(RaftCore raft) {
    long unanswered = reads.unanswered();
    if (unanswered != 0) {
      raft.readIndex(unanswered);
    }
    if (raft.leader() != HardState.NOBODY) {
      inbox.wake();
    }
  }

  /** The link to {@code member} is open. */
  void linkUp(RaftCore raft, long member) {
    if (raft.leader() == member) {
      inbox.wake();
      readTicks = READ_RETRY_TICKS;
    }
  }

  /** Entries were applied. Proposals that had no room get it before those of other members. */
  void applied(RaftCore raft) {
    if (refused) {
      drain(raft);
    }
  }

  /** Passes the queued proposals to the core. */
  void drain(RaftCore raft) {
    inbox.clearWakeUp();
    refused = false;
    if (!reachesLeader(raft)) {
      // They wait for a leader, as in etcd, or time out.
      return;
    }
    long bytesMax =
        inbox.isEmpty() ? 0 : Math.min(PROPOSALS_BYTES_MAX, proposals.submittableBytes());
    if (bytesMax <= 0) {
      return;
    }
    List<RaftInbox.Proposal> queued = inbox.take(PROPOSALS_MAX, bytesMax);
    List<RaftInbox.Proposal> commands = new ArrayList<>(queued.size());
    int expiries = 0;
    for (RaftInbox.Proposal proposal : queued) {
      if (proposal.kind() == LogEntry.Kind.CONF_CHANGE) {
        refused |= !change(raft, proposal);
      } else if (proposal.leaderTerm() == RaftInbox.ANY_TERM) {
        commands.add(proposal);
      } else if (!isLeaderOf(raft, proposal.leaderTerm())) {
        proposals.failUnapplied(proposal.id(), EtcdError.NOT_LEADER.exception());
      } else if (!(CommandCodec.decodeIfOfLease(proposal.data())
          instanceof StateMachineCommand.LeaseRevoke expiry)) {
        commands.add(proposal);
      } else if (revocations.mayRevoke(expiry.id())) {
        // Before the others, of which one may grant the ID again.
        commands.add(expiries++, proposal);
      } else {
        proposals.failed(proposal.id(), EtcdError.LEASE_NOT_FOUND.exception());
      }
    }
    refused |= !commands.isEmpty() && !propose(raft, commands);
    if (!refused && !inbox.isEmpty()) {
      inbox.wake();
    }
  }

  /** Proposes {@code commands}; false if the leader takes none at the moment. */
  private boolean propose(RaftCore raft, List<RaftInbox.Proposal> commands) {
    List<Bytes> payloads = commands.stream().map(RaftInbox.Proposal::data).toList();
    return submit(raft, commands, () -> raft.propose(stamper.stamped(raft, payloads)));
  }

  private boolean change(RaftCore raft, RaftInbox.Proposal proposal) {
    return submit(
        raft, List.of(proposal), () -> raft.proposeConfChange(ConfChange.decode(proposal.data())));
  }

  private boolean submit(
      RaftCore raft, List<RaftInbox.Proposal> batch, Supplier<ProposeResult> proposer) {
    batch.forEach(proposal -> proposals.submitted(proposal.id(), raft.term()));
    ProposeResult result = proposer.get();
    if (result.isTemporary()) {
      batch.forEach(proposal -> proposals.notSubmitted(proposal.id()));
      inbox.putBack(batch);
      return false;
    }
    if (!result.accepted()) {
      batch.forEach(proposal -> refuse(proposal.id(), result));
    }
    return true;
  }

  private static boolean isLeaderOf(RaftCore raft, long term) {
    return raft.roleKind() == RoleKind.LEADER && raft.term() == term;
  }

  private void refuse(long id, ProposeResult result) {
    EtcdError error =
        switch (result) {
          case CHANGE_PENDING -> EtcdError.REQUEST_TOO_MANY_REQUESTS;
          case CHANGE_ILLEGAL -> EtcdError.UNHEALTHY;
          default -> EtcdError.NO_LEADER;
        };
    proposals.failUnapplied(id, error.exception());
  }
}
