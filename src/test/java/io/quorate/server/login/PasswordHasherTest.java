package io.quorate.server.login;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.server.config.LoginSettings;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Passwords, mostly at the lowest cost. */
class PasswordHasherTest {
  /** Its clock stands still, so no failed login is ever forgiven. */
  @AutoClose
  private final PasswordHasher hasher = new PasswordHasher(LoginSettings.COST_MIN, 1, () -> 0);

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(WaitLimit.MAX.toSeconds(), SECONDS).join();
  }

  private CompletionStage<Boolean> logIn(String password, @Nullable Bytes hash) {
    return hasher.verify("alice", password, hash, "10.0.0.1");
  }

  @Test
  void verifiesHashOfEtcd() {
    // etcdctl user add alice:secret, with --bcrypt-cost=4
    Bytes hash = Bytes.utf8("$2a$04$H0iiTZtB8NHrwiQNWpHHwei3f8Oz9twwtTeqlJWOQMRWjGVwAfgVq");
    assertThat(result(logIn("secret", hash))).isTrue();
    assertThat(result(logIn("Secret", hash))).isFalse();
  }

  @Test
  void ignoresTheVariantOfAHashAndWhatFollowsIt() {
    String hash = result(hasher.hash("pässword")).utf8();
    for (String variant :
        List.of(hash + "\n", "$2x" + hash.substring(3), "$2y" + hash.substring(3))) {
      assertThat(result(logIn("pässword", Bytes.utf8(variant)))).as(variant).isTrue();
      assertThat(result(logIn("password", Bytes.utf8(variant)))).as(variant).isFalse();
    }
  }

  @Test
  void hashesAsEtcd() {
    Bytes hash = result(hasher.hash("pässword"));
    assertThat(hash.utf8()).matches("\\$2a\\$04\\$[./A-Za-z0-9]{53}");
    assertThat(result(hasher.hash("pässword"))).isNotEqualTo(hash);
    assertThat(result(logIn("pässword", hash))).isTrue();
  }

  @Test
  void nobodyLogsInWithoutHash() {
    assertThat(result(logIn("", null))).isFalse();
    assertThat(result(logIn("", Bytes.EMPTY))).isFalse();
    assertThat(result(logIn("x", Bytes.utf8("$2a$04$x")))).isFalse();
  }

  @Test
  void refusesToSetPasswordThatBcryptWouldCut() {
    assertThat(result(hasher.hash("x".repeat(72)))).isNotNull();
    assertThatThrownBy(() -> result(hasher.hash("ä".repeat(37))))
        .hasMessageEndingWith("bcrypt: password length exceeds 72 bytes");
  }

  @Test
  void equalLoginsShareOneHash() {
    Bytes hash = result(hasher.hash("secret"));
    // So many different ones would be refused.
    List<CompletionStage<Boolean>> equal =
        IntStream.range(0, 5_000).mapToObj(i -> logIn("secret", hash)).toList();
    assertThat(equal).allSatisfy(login -> assertThat(result(login)).isTrue());
  }

  @Test
  void rightPasswordIsRemembered() {
    Bytes hash = result(hasher.hash("secret"));
    result(logIn("secret", hash));
    assertThat(logIn("secret", hash).toCompletableFuture()).isCompletedWithValue(true);
    Bytes changed = result(hasher.hash("changed"));
    assertThat(result(logIn("secret", changed))).isFalse();
  }

  @Test
  void repeatedOldPasswordDoesNotDelayTheNewOne() {
    Bytes hash = result(hasher.hash("new"));
    assertThat(result(logIn("old", hash))).isFalse();
    for (int i = 0; i < 100; i++) {
      assertThat(logIn("old", hash).toCompletableFuture()).isCompletedWithValue(false);
    }
    assertThat(result(logIn("new", hash))).isTrue();
    assertThat(logIn("new", hash).toCompletableFuture()).isCompletedWithValue(true);
  }

  @Test
  void wrongPasswordIsRightOnceItHasBeenSet() {
    assertThat(result(logIn("next", result(hasher.hash("secret"))))).isFalse();
    assertThat(result(logIn("next", result(hasher.hash("next"))))).isTrue();
  }

  @Test
  void refusalsDoNotTellAGuesserWhichPasswordIsInUse() {
    Bytes hash = result(hasher.hash("secret"));
    assertThat(result(logIn("secret", hash))).isTrue();
    IntStream.range(0, 100).forEach(i -> logIn("guess" + i, hash));
    for (String password : List.of("another guess", "secret")) {
      assertThatThrownBy(() -> result(logIn(password, hash)))
          .hasMessageEndingWith(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    }
    assertThat(result(hasher.verify("alice", "secret", hash, "10.0.0.2"))).isTrue();
  }

  @Test
  void oneHostCannotLockOutOthers() {
    List<CompletionStage<Boolean>> flood =
        IntStream.range(0, 2 * HashThreads.WAITING_MAX)
            .mapToObj(i -> hasher.verify("user" + i, "guess", null, "10.0.0.2"))
            .toList();
    Bytes hash = result(hasher.hash("secret"));
    assertThat(result(logIn("secret", hash))).isTrue();
    assertThat(flood)
        .anySatisfy(login ->
            assertThatThrownBy(() -> result(login))
                .hasMessageEndingWith(EtcdError.REQUEST_TOO_MANY_REQUESTS.text()));
  }
}
