package io.quorate.server.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.time.Duration;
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
  void allowsTwoGuessesASecondAfterTheFreeOnes() {
    assertThat(attempt(GUESSER, LoginThrottle.FREE_ATTEMPTS)).isZero();
    long begin = now;
    assertThat(attempt(GUESSER, 120)).isEqualTo(500);
    assertThat(Duration.ofNanos(now - begin)).hasSeconds(60);
  }

  @Test
  void simultaneousAttemptsWaitForEachOtherOrAreRefused() {
    attempt(GUESSER, 100);
    for (long millis = 500; millis <= 5_000; millis += 500) {
      assertThat(throttle.refuses(GUESSER, now)).isFalse();
      assertThat(Duration.ofNanos(throttle.attempt(GUESSER, now))).hasMillis(millis);
    }
    assertThat(throttle.refuses(GUESSER, now)).isTrue();
    now += 5_500_000_000L;
    assertThat(throttle.attempt(GUESSER, now)).isZero();
  }

  @Test
  void oneFailureASecondDelaysNobody() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(attempt(GUESSER, 1)).isZero();
      now += 1_000_000_000L;
    }
  }

  @Test
  void othersDoNotWait() {
    attempt(GUESSER, 100);
    assertThat(attempt(Bytes.utf8("other"), LoginThrottle.FREE_ATTEMPTS)).isZero();
  }

  @Test
  void successesNeitherCountNorExcuseFailures() {
    for (int i = 0; i < 100; i++) {
      assertThat(attempt(GUESSER, 1)).isZero();
      throttle.succeeded(GUESSER);
    }
    attempt(GUESSER, 100);
    throttle.succeeded(GUESSER);
    assertThat(attempt(GUESSER, 2)).isEqualTo(500);
  }

  @Test
  void timeEndsThePauses() {
    attempt(GUESSER, 100);
    now += Duration.ofDays(1).toNanos();
    assertThat(attempt(GUESSER, LoginThrottle.FREE_ATTEMPTS)).isZero();
    assertThat(attempt(GUESSER, 1)).isEqualTo(500);
  }

  @Test
  void forgetsTheOldestGuesser() {
    attempt(GUESSER, 100);
    for (int i = 0; i < LoginThrottle.BUCKETS_MAX; i++) {
      throttle.attempt(Bytes.ofLong(i), now);
    }
    assertThat(throttle.attempt(GUESSER, now)).isZero();
  }
}
