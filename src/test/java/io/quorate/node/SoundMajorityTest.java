package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.members.ClusterMembers;
import io.quorate.server.bootstrap.SoundMajority;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SoundMajorityTest extends SocketCluster {
  private boolean exists(long cluster, long incarnation, Duration timeout) {
    return SoundMajority.exists(
        new ClusterMembers(cluster, incarnation, List.copyOf(members.values()), List.of()),
        peers(TlsContext.none()).withTimeout(timeout));
  }

  @Test
  void needsALeaderOfTheSameCluster() {
    bootstrap(3);
    publish(leader().memberId());
    long incarnation = leader().state().summary().incarnation();
    stop(follower().memberId());
    assertThat(exists(CLUSTER, incarnation, WaitLimit.MAX)).isTrue();
    assertThat(exists(CLUSTER + 1, incarnation, WaitLimit.MAX)).isFalse();
    assertThat(exists(CLUSTER, incarnation + 1, WaitLimit.MAX)).isFalse();
    stop(follower().memberId());
    assertThat(exists(CLUSTER, incarnation, Duration.ofSeconds(1))).isFalse();
  }
}
