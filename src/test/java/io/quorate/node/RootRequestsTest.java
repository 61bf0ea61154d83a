package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.User;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.members.MemberChanges;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests for root at a member that did not refuse them when they arrived. */
class RootRequestsTest extends SimulatedCluster {
  private static final Requester NOBODY = new Requester.Client(null);
  private static final Requester ROOT = new Requester.Client(new AuthInfo(User.ROOT, 0));
  private static final StateMachineCommand COMPACT = new StateMachineCommand.Compact(2);

  private void enableAuthentication() {
    put(leader(), "a", "1");
    for (AuthChange change :
        List.of(
            new AuthChange.UserAdd(User.ROOT, User.Password.DISABLED),
            new AuthChange.UserGrantRole(User.ROOT, "root"),
            new AuthChange.Enable())) {
      propose(leader(), new StateMachineCommand.ChangeAuth(change));
    }
  }

  private long appliedIndex(Node node) {
    readIndex(node);
    return node.state().summary().appliedIndex();
  }

  @Test
  void areRefusedWhenTheirEntriesAreApplied() {
    bootstrap(2);
    Node follower = follower();
    grow(3, true);
    stop(3);
    enableAuthentication();
    long before = appliedIndex(follower);

    MemberChanges changes = follower.cluster().changes().requestedBy(NOBODY);
    assertThat(refusal(follower.requests().proposeRequested(NOBODY, COMPACT)))
        .isEqualTo(EtcdError.USER_EMPTY);
    assertThat(refusal(changes.remove(3))).isEqualTo(EtcdError.USER_EMPTY);
    start(3);
    await(() -> refusal(changes.promote(3)) == EtcdError.USER_EMPTY);
    assertThat(appliedIndex(follower)).isGreaterThanOrEqualTo(before + 3);
    assertThat(follower.state().members()).hasSize(3);
    assertThat(follower.state().voters()).hasSize(2);

    join(follower.requests().proposeRequested(ROOT, COMPACT));
  }
}
