package io.quorate.server.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.auth.AuthInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Simple tokens, on a clock of their own. */
class SimpleTokensTest {
  private static final long REVISION = 7;

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);
  private final SimpleTokens tokens = new SimpleTokens(Duration.ofSeconds(300), now::get);

  private String logIn(String username, long index) {
    return logIn(username, index, tokens);
  }

  /** Logs in at the first of {@code members}. */
  private static String logIn(String username, long index, SimpleTokens... members) {
    AuthInfo user = new AuthInfo(username, REVISION);
    String prefix = members[0].newPrefix(user);
    for (SimpleTokens member : members) {
      member.loggedIn(prefix, index, user);
    }
    return members[0].issue(prefix, index, user);
  }

  private SimpleTokens restarted() {
    return new SimpleTokens(Duration.ofSeconds(300), now::get);
  }

  /** Takes all separate tokens of alice. */
  private List<String> reachTheLimit() {
    return IntStream.range(0, SimpleTokens.SEPARATE_PER_USER_MAX)
        .mapToObj(i -> logIn("alice", i))
        .toList();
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
    tokens.ended("alice");
    assertThat(isValid(alice)).isFalse();
    assertThat(isValid(bob)).isTrue();
    tokens.allEnded();
    assertThat(isValid(bob)).isFalse();
  }

  @Test
  void loginsBeyondTheLimitsEndNoTokenAndTakeNoHeap() {
    for (int users : new int[] {1, 50}) {
      tokens.allEnded();
      IntFunction<String> logIn = i -> logIn("user" + i % users, i);
      List<String> early = IntStream.range(0, 5_000).mapToObj(logIn).toList();
      long bytes = tokens.heapBytes();
      List<String> late = IntStream.range(5_000, 10_500).mapToObj(logIn).toList();
      assertThat(tokens.heapBytes()).isEqualTo(bytes);
      for (List<String> issued : List.of(early, late)) {
        for (String token : issued) {
          assertThat(tokens.verify(token, REVISION))
              .isEqualTo(new AuthInfo("user" + tokens.loginIndex(token) % users, REVISION));
        }
      }
    }
  }

  @Test
  void restartedMemberLearnsTheSharedSecretFromTheNextLogin() {
    reachTheLimit();
    logIn("alice", 2_000);
    SimpleTokens other = restarted();
    assertThat(other.verify(logIn("alice", 2_001, tokens, other), REVISION)).isNotNull();
  }

  @Test
  void overtakenLoginRevivesNoRevokedToken() {
    reachTheLimit();
    String revoked = logIn("alice", 2_000);
    String prefix = tokens.newPrefix(new AuthInfo("alice", REVISION));
    tokens.ended("alice");
    tokens.loggedIn(prefix, 2_002, new AuthInfo("alice", REVISION + 1));
    assertThat(isValid(revoked)).isFalse();
    assertThat(revoked).as("what version 0.4.0 remembers").doesNotStartWith(prefix);
  }

  @Test
  void sharedTokenExpiresAlthoughLoginsGoOn() {
    List<String> busy = reachTheLimit();
    String idle = logIn("alice", 2_000);
    for (int i = 1; i <= 7; i++) {
      pass(100);
      assertThat(busy).allMatch(this::isValid);
      assertThat(isValid(logIn("alice", 2_000 + i))).isTrue();
    }
    assertThat(isValid(idle)).isFalse();
  }

  @Test
  void sharedTokenExpiresAlthoughAnotherIsUsed() {
    reachTheLimit();
    String idle = logIn("alice", 2_000);
    String active = logIn("alice", 2_001);
    for (int i = 0; i < 4; i++) {
      pass(100);
      assertThat(isValid(active)).isTrue();
    }
    assertThat(isValid(idle)).isFalse();
    tokens.ended("alice");
    assertThat(isValid(active)).isFalse();
  }

  @Test
  void tableThatOtherMembersFillKeepsWhatWasUsedHere() {
    String watching = logIn("alice", 1);
    assertThat(isValid(watching)).isTrue();
    AuthInfo alice = new AuthInfo("alice", REVISION);
    for (int i = 1; i <= SimpleTokens.TOKENS_MAX; i++) {
      tokens.loggedIn("other", i, alice);
    }
    assertThat(isValid("other.1")).isFalse();
    assertThat(List.of(watching, "other.2", "other." + SimpleTokens.TOKENS_MAX))
        .allMatch(this::isValid);
  }

  @Test
  void loginForASignedTokenCreatesNoSimpleOne() {
    tokens.loggedIn("", 42, new AuthInfo("root", REVISION));
    assertThat(isValid(".42")).isFalse();
  }
}
