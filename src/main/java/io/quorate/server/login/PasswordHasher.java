package io.quorate.server.login;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.platform.threads.Cores;
import io.quorate.server.config.LoginSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes and verifies passwords by bcrypt, which takes tens of milliseconds by design, on threads
 * of its own. Equal logins that come together are verified once. The result is remembered for a
 * short time under a {@link KeyedDigest}, so that programs may log in often, and so that a client
 * which repeats an outdated password does not count as guessing. Every other login passes the
 * {@link LoginThrottle} first, even if its password is known to be right: otherwise a refusal would
 * tell a guesser at once that a password is wrong. Thread-safe.
 *
 * <p>The hashes are those of etcd: {@code $2a$}, cost, salt and hash.
 */
public final class PasswordHasher implements AutoCloseable {
  /** The longest password that can be set, in bytes: bcrypt ignores the rest. */
  static final int PASSWORD_BYTES_MAX = 72;

  /** How long the result of a verification is remembered. */
  static final Duration REMEMBERED = Duration.ofSeconds(30);

  /** The most right passwords that are remembered, and the most wrong ones. */
  static final int REMEMBERED_MAX = 10_000;

  /** Whoever may set passwords is no stranger. */
  private static final String NO_HOST = "";

  /** What etcd reads of a hash that a client has made: not the variant, nor what follows it. */
  private static final Pattern HASH = Pattern.compile("\\$2[^$]?\\$([0-9]{2}\\$.{53})");

  private final int cost;
  private final LongSupplier nanoTime;

  /** Takes as long as a hash of this cost, but no password has it. */
  private final String nobody;

  private final KeyedDigest digest = new KeyedDigest();
  private final LoginThrottle throttle = new LoginThrottle();
  private final HashThreads threads;

  /** The attempts under way and those with a wrong password, by the digest of login and host. */
  private final Map<Bytes, CompletableFuture<Boolean>> attempts = new ConcurrentHashMap<>();

  /** The verifications under way and those of a right password, by the digest of the login. */
  private final Map<Bytes, CompletableFuture<Boolean>> verifications = new ConcurrentHashMap<>();

  /** Creates a hasher that uses half of the processors, and no thread before it is needed. */
  public PasswordHasher(int cost) {
    this(cost, Cores.OF_PROCESS.half(), System::nanoTime);
  }

  /**
   * @param cost the cost of new hashes; one more doubles their time
   * @param nanoTime the clock of the throttle
   */
  PasswordHasher(int cost, int threadsMax, LongSupplier nanoTime) {
    if (cost < LoginSettings.COST_MIN || cost > LoginSettings.COST_MAX) {
      throw new IllegalArgumentException("bcrypt has no cost " + cost);
    }
    this.cost = cost;
    this.nanoTime = nanoTime;
    this.nobody = "$2a$" + (cost < 10 ? "0" : "") + cost + "$" + ".".repeat(53);
    this.threads = new HashThreads(threadsMax);
  }

  /**
   * Hashes a new password. Fails with an {@link EtcdException} if it is longer than 72 bytes, or if
   * too many passwords wait.
   */
  public CompletionStage<Bytes> hash(String password) {
    if (password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX) {
      return CompletableFuture.failedFuture(
          new EtcdException(EtcdError.Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes"));
    }
    return threads.run(NO_HOST, 0, () -> Bytes.utf8(BCrypt.hashpw(password, BCrypt.gensalt(cost))));
  }

  /**
   * Returns whether a login has the right password. Fails with an {@link EtcdException} if too many
   * passwords wait.
   *
   * @param hash the hash of the user's password; null if there is no such user, which takes as long
   * @param host the client's address without its port
   */
  public CompletionStage<Boolean> verify(
      String username, String password, @Nullable Bytes hash, String host) {
    String expected = hash == null ? nobody : hash.utf8();
    Bytes guesser = digest.of(username, host);
    Bytes attempt = digest.of(username, password, expected, host);
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    long pause;
    synchronized (throttle) {
      long now = nanoTime.getAsLong();
      CompletableFuture<Boolean> known = attempts.get(attempt);
      if (throttle.refuses(guesser, now) && (known == null || !known.isDone())) {
        return HashThreads.refused();
      }
      if (known != null) {
        return known.copy();
      }
      attempts.put(attempt, answer);
      pause = throttle.attempt(guesser, now);
    }
    CompletionStage<?> turn =
        pause == 0 ? CompletableFuture.completedFuture(true) : threads.run(host, pause, () -> true);
    turn.thenCompose(begun -> compare(username, password, expected, host))
        .whenComplete((isRight, failure) -> {
          if (failure == null && isRight) {
            synchronized (throttle) {
              throttle.succeeded(guesser);
            }
          }
          rememberOnlyIf(failure == null && !isRight, attempts, attempt);
          complete(answer, isRight, failure);
        });
    return answer.copy();
  }

  private CompletionStage<Boolean> compare(
      String username, String password, String hash, String host) {
    Bytes login = digest.of(username, password, hash);
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    CompletableFuture<Boolean> known = verifications.putIfAbsent(login, answer);
    if (known != null) {
      return known;
    }
    var _ =
        threads
            .run(host, 0, () -> matches(password, hash))
            .whenComplete((isRight, failure) -> {
              rememberOnlyIf(failure == null && isRight, verifications, login);
              complete(answer, isRight, failure);
            });
    return answer;
  }

  private static void complete(
      CompletableFuture<Boolean> answer, @Nullable Boolean isRight, @Nullable Throwable failure) {
    if (failure == null) {
      answer.complete(isRight);
    } else {
      answer.completeExceptionally(failure);
    }
  }

  private boolean matches(String password, String hash) {
    Matcher parts = HASH.matcher(hash);
    try {
      return BCrypt.checkpw(password, parts.lookingAt() ? "$2a$" + parts.group(1) : "");
    } catch (IllegalArgumentException e) {
      // An empty password was set, which leaves no hash: nobody can log in, as in etcd.
      return BCrypt.checkpw(password, nobody);
    }
  }

  private void rememberOnlyIf(boolean isWanted, Map<Bytes, ?> results, Bytes key) {
    if (isWanted && results.size() <= REMEMBERED_MAX) {
      threads.runLater(REMEMBERED, () -> results.remove(key));
    } else {
      results.remove(key);
    }
  }

  /** Ends the threads. Passwords that wait get no answer. */
  @Override
  public void close() {
    threads.close();
  }
}
