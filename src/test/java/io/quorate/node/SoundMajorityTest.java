package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.node.members.ClusterMembers;
import io.quorate.server.bootstrap.SoundMajority;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SoundMajorityTest extends InProcessCluster {
  private boolean exists(long cluster, long incarnation) {
    return SoundMajority.exists(
        new ClusterMembers(cluster, incarnation, List.copyOf(members.values()), List.of()),
        peers().withTimeout(Duration.ofSeconds(1)));
  }

  @Test
  void needsALeaderOfTheSameCluster() throws IOException {
    bootstrap(3);
    publish(leader().memberId());
    long incarnation = leader().state().summary().incarnation();
    stop(follower().memberId());
    await().until(() -> exists(CLUSTER, incarnation));
    assertThat(exists(CLUSTER + 1, incarnation)).isFalse();
    assertThat(exists(CLUSTER, incarnation + 1)).isFalse();
    stop(follower().memberId());
    assertThat(exists(CLUSTER, incarnation)).isFalse();
  }
}
