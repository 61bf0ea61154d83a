package io.quorate.server.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.auth.AuthInfo;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Simple tokens, on a clock of their own. */
class SimpleTokensTest {
  private static final long REVISION = 7;

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);
  private final SimpleTokens tokens = new SimpleTokens(Duration.ofSeconds(300), now::get);

  private String logIn(String username, long index) {
    String prefix = tokens.newPrefix();
    tokens.remember(prefix, index, username);
    return tokens.issue(prefix, index, new AuthInfo(username, REVISION));
  }

  private void pass(int seconds) {
    now.addAndGet(Duration.ofSeconds(seconds).toNanos());
  }

  private boolean isValid(String token) {
    return tokens.verify(token, REVISION) != null;
  }

  @Test
  void tokenHasTheFormOfEtcd() {
    String token = logIn("alice", 42);
    assertThat(token).matches("[a-zA-Z]{16}\\.42");
    assertThat(tokens.verify(token, REVISION)).isEqualTo(new AuthInfo("alice", REVISION));
    assertThat(tokens.loginIndex(token)).isEqualTo(42);
  }

  @Test
  void unknownTokensBelongToNobody() {
    String token = logIn("alice", 42);
    for (String wrong : new String[] {"", ".", "x", token + "0", "." + token, token + "."}) {
      assertThat(isValid(wrong)).as(wrong).isFalse();
    }
  }

  @Test
  void textWithoutIndexWaitsForNoLogin() {
    for (String wrong :
        new String[] {"", ".", "x", "x.", "x.-1", "x.y", "x.1.2", "x.99999999999999999999"}) {
      assertThat(tokens.loginIndex(wrong)).as(wrong).isZero();
    }
  }

  @Test
  void useProlongsTheToken() {
    String used = logIn("alice", 1);
    String unused = logIn("alice", 2);
    for (int i = 0; i < 4; i++) {
      pass(200);
      assertThat(isValid(used)).isTrue();
    }
    assertThat(isValid(unused)).isFalse();
    pass(301);
    assertThat(isValid(used)).isFalse();
  }

  @Test
  void changeOfPasswordEndsTheTokensOfOneUser() {
    String alice = logIn("alice", 1);
    String bob = logIn("bob", 2);
    tokens.invalidate("alice");
    assertThat(isValid(alice)).isFalse();
    assertThat(isValid(bob)).isTrue();
    tokens.invalidateAll();
    assertThat(isValid(bob)).isFalse();
  }

  @Test
  void userWithTooManyTokensLosesTheOldest() {
    String bob = logIn("bob", 1);
    String first = logIn("alice", 2);
    String second = logIn("alice", 3);
    for (int i = 1; i < SimpleTokens.TOKENS_PER_USER_MAX; i++) {
      logIn("alice", 3 + i);
    }
    assertThat(isValid(first)).isFalse();
    assertThat(isValid(second)).isTrue();
    assertThat(isValid(bob)).isTrue();
  }

  @Test
  void tokenThatWasUnusedForTheLongestTimeEndsWhenThereAreTooMany() {
    String idle = logIn("idle", 1);
    String busy = logIn("busy", 2);
    pass(100);
    assertThat(isValid(busy)).isTrue();
    for (int i = 2; i <= SimpleTokens.TOKENS_MAX; i++) {
      logIn("user" + i % 20, i + 1);
    }
    assertThat(isValid(idle)).isFalse();
    assertThat(isValid(busy)).isTrue();
  }
}
