package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.peer.Preface.Refusal;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
  private long now;
  private final RefusalLog log = new RefusalLog(() -> now);

  @Test
  void logsTheSameAddressAndReasonOnceInTenSeconds() {
    try (LogCapture tap = new LogCapture()) {
      log.logInbound("a", new RefusedException(Refusal.WRONG_CLUSTER, "1"));
      log.logInbound("a", new RefusedException(Refusal.WRONG_CLUSTER, "2"));
      log.logInbound("a", new RefusedException(Refusal.WRONG_MEMBER, "3"));
      log.logInbound("b", new RefusedException(Refusal.WRONG_CLUSTER, "4"));
      log.logOutbound("a", new RefusedException(Refusal.WRONG_CLUSTER, "5"));
      now = RefusalLog.REPEAT_INTERVAL.toNanos() - 1;
      log.logInbound("a", new RefusedException(Refusal.WRONG_CLUSTER, "6"));
      now++;
      log.logInbound("a", new RefusedException(Refusal.WRONG_CLUSTER, "7"));
      assertThat(tap.withValues())
          .containsExactly(
              "refused a peer connection: a: 1",
              "refused a peer connection: a: 3",
              "refused a peer connection: b: 4",
              "peer connection was refused: a: 5",
              "refused a peer connection: a: 7");
    }
  }

  @Test
  void remembersNoMoreThanItsLimit() {
    try (LogCapture tap = new LogCapture()) {
      RefusedException refused = new RefusedException(Refusal.WRONG_CLUSTER, "x");
      for (int i = 0; i <= RefusalLog.REMEMBERED_MAX; i++) {
        log.logInbound("a" + i, refused);
      }
      log.logInbound("a1", refused);
      assertThat(tap.withValues()).hasSize(RefusalLog.REMEMBERED_MAX + 1);
      log.logInbound("a0", refused);
      assertThat(tap.withValues()).hasSize(RefusalLog.REMEMBERED_MAX + 2);
    }
  }
}
