package io.quorate.node;

import static org.awaitility.Awaitility.await;

import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.core.statemachine.StateMachineCommand;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DowngradeCheckTest extends InProcessCluster {
  /** Clients cannot ask for a downgrade to the version that all members have. */
  @Test
  void leaderEndsADowngradeThatIsComplete() throws Exception {
    downgradeCheck = Duration.ofMillis(50);
    bootstrap(1);
    Node node = leader();
    join(
        node.requests()
            .propose(new StateMachineCommand.SetDowngrade(Optional.of(ClusterVersion.SUPPORTED))));
    await().until(() -> node.state().summary().versions().downgradeTarget().isEmpty());
  }
}
