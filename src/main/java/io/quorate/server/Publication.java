package io.quorate.server;

import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.ReadConfirmed;
import java.security.SecureRandom;
import java.util.concurrent.CompletionStage;

/** Publishes the name and the client URLs of a member that has started. */
final class Publication {
  private Publication() {}

  /**
   * Proposes the attributes of {@code self}. The stage completes when they are applied here, and
   * reads are linearizable; it fails if that takes longer than a request may.
   *
   * <p>Before the proposal the member catches up. A member that joins, or that was down for long,
   * gets a snapshot first. If that contained the proposal, the member would never apply its entry,
   * and would wait until the request timed out. It then knows, too, whether the cluster is new.
   */
  static CompletionStage<ReadConfirmed> publish(
      RaftRequests requests, MemberState state, ClusterMember self) {
    return requests
        .readIndex()
        .thenCompose(caughtUp -> requests.propose(command(state, self)))
        // If this member leads, the read completes only once it has taken over all duties of a
        // leader, such as the expiry of leases.
        .thenCompose(published -> requests.readIndex());
  }

  private static StateMachineCommand command(MemberState state, ClusterMember self) {
    return state.summary().incarnation() == Incarnation.UNKNOWN
        ? new StateMachineCommand.FirstPublish(self, Incarnation.draw(new SecureRandom()))
        : new StateMachineCommand.Publish(self);
  }
}
