package io.quorate.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PingStrikesTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final PingStrikes strikes = new PingStrikes(Duration.ofSeconds(5));

  private boolean[] pings(long interval, boolean hasStreams) {
    boolean[] refused = new boolean[5];
    for (int i = 0; i < refused.length; i++) {
      refused[i] = strikes.isTooMany(i * interval, hasStreams);
    }
    return refused;
  }

  @Test
  void refusesTheThirdEarlyPing() {
    assertThat(pings(4 * SECOND, true)).containsExactly(false, false, false, true, true);
  }

  @Test
  void allowsPingsAtTheInterval() {
    assertThat(pings(5 * SECOND, true)).containsOnly(false);
  }

  @Test
  void clientWithoutStreamsMayHardlyPing() {
    assertThat(pings(3_600 * SECOND, false)).containsExactly(false, false, false, true, true);
  }

  @Test
  void sentDataForgivesEarlierPings() {
    for (int i = 0; i < 3; i++) {
      assertThat(strikes.isTooMany(i, true)).isFalse();
    }
    strikes.forgive();
    for (int i = 3; i < 6; i++) {
      assertThat(strikes.isTooMany(i, true)).isFalse();
    }
    assertThat(strikes.isTooMany(6, true)).isTrue();
  }
}
