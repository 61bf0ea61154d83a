package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.base.FormatVersions;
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

  private boolean allReadRequesters(Node node) {
    return join(node.cluster().capabilities().allRead(FormatVersions.DATA_DIR_WITH_REQUESTERS));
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
    enableAuthentication();
    await(() -> allReadRequesters(follower) && allReadRequesters(leader()));
    long before = appliedIndex(follower);

    MemberChanges changes = follower.cluster().changes().requestedBy(NOBODY);
    assertThat(refusal(follower.cluster().rootRequests().propose(NOBODY, COMPACT)))
        .isEqualTo(EtcdError.USER_EMPTY);
    assertThat(refusal(changes.remove(3))).isEqualTo(EtcdError.USER_EMPTY);
    await(() -> refusal(changes.promote(3)) == EtcdError.USER_EMPTY);
    assertThat(appliedIndex(follower)).isGreaterThanOrEqualTo(before + 3);
    assertThat(follower.state().members()).hasSize(3);
    assertThat(follower.state().voters()).hasSize(2);

    join(follower.cluster().rootRequests().propose(ROOT, COMPACT));
    stop(3);
    assertThat(allReadRequesters(follower))
        .as("with the last answer of a member that is down")
        .isTrue();
  }

  @Test
  void areRefusedWithoutAnEntryWhileAMemberMayBeOfAnEarlierRelease() {
    bootstrap(1);
    add(2, true);
    enableAuthentication();
    Node node = leader();
    long before = appliedIndex(node);

    assertThat(refusal(node.cluster().rootRequests().propose(NOBODY, COMPACT)))
        .isEqualTo(EtcdError.USER_EMPTY);
    assertThat(refusal(node.cluster().changes().requestedBy(NOBODY).remove(2)))
        .isEqualTo(EtcdError.USER_EMPTY);
    assertThat(appliedIndex(node)).isEqualTo(before);
    join(node.cluster().rootRequests().propose(ROOT, COMPACT));
  }
}
