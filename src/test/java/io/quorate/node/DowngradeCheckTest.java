package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.core.statemachine.StateMachineCommand;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DowngradeCheckTest extends SimulatedCluster {
  /** Clients cannot ask for a downgrade to the version that all members have. */
  @Test
  void leaderEndsADowngradeThatIsComplete() {
    bootstrap(1);
    Node node = leader();
    propose(node, new StateMachineCommand.SetDowngrade(Optional.of(ClusterVersion.SUPPORTED)));
    assertThat(node.state().summary().versions().downgradeTarget()).isPresent();
    await(() -> node.state().summary().versions().downgradeTarget().isEmpty());
  }
}
