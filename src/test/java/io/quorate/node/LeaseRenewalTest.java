package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.statemachine.StateMachineCommand;
import org.junit.jupiter.api.Test;

/** Renewals that a member has begun to forward to the leader. */
class LeaseRenewalTest extends SimulatedCluster {
  @Test
  void isAnsweredByTheMemberItselfOnceThatLeads() {
    bootstrap(1);
    Node node = leader();
    propose(node, new StateMachineCommand.LeaseGrant(7, 600));

    assertThat(join(node.leasePort().renewAtLeader(7))).isEqualTo(600);
    assertThat(join(node.leasePort().timeToLiveAtLeader(7, false)).grantedSeconds()).isEqualTo(600);
  }
}
