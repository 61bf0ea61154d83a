package io.quorate.server.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import org.junit.jupiter.api.Test;

/** The pauses between failed logins. */
class LoginThrottleTest {
  private static final Bytes GUESSER = Bytes.utf8("guesser");

  private final LoginThrottle throttle = new LoginThrottle();
  private long now = Long.MAX_VALUE - 1;

  /** Makes attempts, each as soon as it is allowed, and returns the last pause in milliseconds. */
  private long attempt(Bytes who, int times) {
    long pause = 0;
    for (int i = 0; i < times; i++) {
      pause = throttle.attempt(who, now);
      assertThat(pause).isNotNegative();
      now += pause;
    }
    return pause / 1_000_000;
  }

  @Test
  void pausesDoubleUpToALimit() {
    assertThat(attempt(GUESSER, LoginThrottle.FREE_ATTEMPTS)).isZero();
    assertThat(attempt(GUESSER, 1)).isEqualTo(100);
    assertThat(attempt(GUESSER, 1)).isEqualTo(200);
    assertThat(attempt(GUESSER, 1)).isEqualTo(400);
    assertThat(attempt(GUESSER, 100)).isEqualTo(2_000);
  }

  @Test
  void simultaneousAttemptsWaitForEachOtherOrAreRefused() {
    attempt(GUESSER, 100);
    assertThat(throttle.attempt(GUESSER, now)).isEqualTo(2_000_000_000L);
    assertThat(throttle.attempt(GUESSER, now)).isEqualTo(4_000_000_000L);
    assertThat(throttle.attempt(GUESSER, now)).isEqualTo(LoginThrottle.REFUSED);
    now += 6_000_000_000L;
    assertThat(throttle.attempt(GUESSER, now)).isZero();
  }

  @Test
  void othersDoNotWait() {
    attempt(GUESSER, 100);
    assertThat(attempt(Bytes.utf8("other"), LoginThrottle.FREE_ATTEMPTS)).isZero();
  }

  @Test
  void successAndTimeEndThePauses() {
    attempt(GUESSER, 100);
    throttle.succeeded(GUESSER);
    assertThat(attempt(GUESSER, LoginThrottle.FREE_ATTEMPTS)).isZero();
    attempt(GUESSER, 100);
    now += LoginThrottle.PAUSE_MAX.plus(LoginThrottle.MEMORY).toNanos() + 1;
    assertThat(attempt(GUESSER, LoginThrottle.FREE_ATTEMPTS)).isZero();
  }

  @Test
  void forgetsTheOldestGuesser() {
    attempt(GUESSER, 100);
    for (int i = 0; i < LoginThrottle.COUNTS_MAX; i++) {
      throttle.attempt(Bytes.ofLong(i), now);
    }
    assertThat(throttle.attempt(GUESSER, now)).isZero();
  }
}
