package io.quorate.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.raft.RaftStatus.Condition;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberStateTest {
  private static boolean isBlank(RaftStatus status, long storedBytes) {
    MemberState state = new MemberState(1, 1, List.of(), 0, 0);
    state.update(status);
    state.update(
        new StateSummary(
            List.of(),
            List.of(),
            0,
            new StateSummary.Alarms(List.of(), List.of()),
            ClusterVersions.INITIAL,
            StateMachine.EMPTY_STORE_BYTES + storedBytes,
            0,
            AppliedTerms.NONE,
            false));
    return state.isBlank();
  }

  private static RaftStatus status(long commit, Condition condition) {
    return new RaftStatus(RoleKind.FOLLOWER, 0, 1, commit, 0, 0, condition);
  }

  @Test
  void onlyAMemberWithoutLogAndStoreIsBlank() {
    assertThat(isBlank(status(1, Condition.EMPTY), 0)).as("new").isTrue();
    assertThat(isBlank(status(0, Condition.HEALTHY), 0)).as("joining").isTrue();
    assertThat(isBlank(status(1, Condition.EMPTY), 100)).as("restored").isFalse();
    assertThat(isBlank(status(9, Condition.HEALTHY), 0)).as("in quarantine").isFalse();
    assertThat(isBlank(RaftStatus.NONE, 0)).as("before its log is read").isFalse();
  }
}
