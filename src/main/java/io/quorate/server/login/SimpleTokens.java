package io.quorate.server.login;

import io.quorate.base.Heap;
import io.quorate.core.auth.AuthInfo;
import io.quorate.node.config.MemoryLimits;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Simple tokens: random letters and the index of the login, {@code ZlOaNyKiTbDzLUqW.42}. A token
 * expires when it has not been used for a while; each member counts the uses it has seen.
 *
 * <p>When there are many, further logins of a user share one entry of the table, so that no token
 * has to end. Their prefix is {@code secret-nonce-revision}, and the secret alone proves the user.
 * Each such login carries the secret in the log, so a member that has restarted learns it again.
 * Such a token gets an entry of its own at its first use, so that it keeps no other one alive.
 *
 * <p>A login that a change of users has overtaken must not revive a revoked secret, so it counts
 * only at the revision that it names.
 */
final class SimpleTokens implements TokenProvider {
  /** The heap that a token takes, rounded up. */
  private static final int TOKEN_BYTES = 256;

  /** The entries of one user from which on the user's logins share one. */
  static final int SEPARATE_PER_USER_MAX = 1_000;

  /** The same for all users. It leaves room for an entry of each user in the smallest heap. */
  static final int SEPARATE_MAX = 4_000;

  /**
   * The most entries. Other members can fill the table if they do not know how full it is, because
   * they restart again and again.
   */
  static final int TOKENS_MAX = (int) (MemoryLimits.usersBytes(Heap.MAX_BYTES) / TOKEN_BYTES);

  /** So many of the latest logins stay in a full table, since their first use is yet to come. */
  private static final int UNUSED_MIN = 1_000;

  /** No issued token is longer. */
  private static final int TOKEN_CHARS_MAX = 80;

  private static final char SEPARATOR = '-';
  private static final int PREFIX_LETTERS = 16;
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

  private record Login(User user, long deadlineNanos) {}

  private static final class User {
    final String name;
    int entries;

    /** The secret that logins share. It is handed out for one TTL, so that it can expire. */
    @Nullable String secret;

    long secretSinceNanos;

    User(String name) {
      this.name = name;
    }
  }

  private final SecureRandom random = new SecureRandom();
  private final long ttlNanos;
  private final LongSupplier nanoTime;

  // The entries by whether this member has seen a use, each in the order of their deadlines.
  private final Map<String, Login> unused = new LinkedHashMap<>();
  private final Map<String, Login> used = new LinkedHashMap<>();

  private final Map<String, User> users = new HashMap<>();

  /**
   * @param ttl the lifetime of an unused token
   */
  SimpleTokens(Duration ttl, LongSupplier nanoTime) {
    this.ttlNanos = ttl.toNanos();
    this.nanoTime = nanoTime;
  }

  @Override
  public synchronized String newPrefix(AuthInfo client) {
    long now = nanoTime.getAsLong();
    endExpired(now);
    User user = users.get(client.username());
    if (size() < SEPARATE_MAX && (user == null || user.entries < SEPARATE_PER_USER_MAX)) {
      return letters();
    }
    String secret = user == null || now - user.secretSinceNanos > ttlNanos ? null : user.secret;
    return (secret == null ? letters() + SEPARATOR : secret) + letters() + suffix(client);
  }

  private static String suffix(AuthInfo client) {
    return SEPARATOR + Long.toUnsignedString(client.revision());
  }

  private String letters() {
    StringBuilder prefix = new StringBuilder(PREFIX_LETTERS);
    for (int i = 0; i < PREFIX_LETTERS; i++) {
      prefix.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return prefix.toString();
  }

  @Override
  public synchronized void loggedIn(String prefix, long index, AuthInfo client) {
    boolean isShared = prefix.indexOf(SEPARATOR) >= 0;
    // A member with signed tokens sends no prefix, and anybody could guess the index alone.
    if (prefix.isEmpty() || (isShared && !prefix.endsWith(suffix(client)))) {
      return;
    }
    long now = nanoTime.getAsLong();
    endExpired(now);
    String key = key(token(prefix, index));
    if (use(key, now) != null) {
      return;
    }
    if (size() >= TOKENS_MAX) {
      endFirst(unused.size() > UNUSED_MIN ? unused : used);
    }
    User user = users.computeIfAbsent(client.username(), User::new);
    user.entries++;
    if (isShared) {
      user.secret = key;
      user.secretSinceNanos = now;
    }
    unused.put(key, new Login(user, now + ttlNanos));
  }

  @Override
  public String issue(String prefix, long index, AuthInfo user) {
    return token(prefix, index);
  }

  @Override
  public synchronized @Nullable AuthInfo verify(String token, long revision) {
    long now = nanoTime.getAsLong();
    User user = use(token, now);
    if (user == null) {
      user = useShared(token, now);
    }
    return user == null ? null : new AuthInfo(user.name, revision);
  }

  /** Prolongs the shared entry only if the table has no room for one of the token's own. */
  private @Nullable User useShared(String token, long now) {
    endExpired(now);
    String secret = key(token);
    if (size() >= TOKENS_MAX / 2 || token.length() > TOKEN_CHARS_MAX) {
      return use(secret, now);
    }
    Login shared = (used.containsKey(secret) ? used : unused).get(secret);
    if (shared == null) {
      return null;
    }
    shared.user().entries++;
    used.put(token, new Login(shared.user(), now + ttlNanos));
    return shared.user();
  }

  /** Prolongs an entry, and returns its user; null if it is unknown or has expired. */
  private @Nullable User use(String key, long now) {
    Login login = (used.containsKey(key) ? used : unused).remove(key);
    if (login == null) {
      return null;
    }
    if (now - login.deadlineNanos() > 0) {
      countEnd(login.user());
      return null;
    }
    used.put(key, new Login(login.user(), now + ttlNanos));
    return login.user();
  }

  @Override
  public long loginIndex(String token) {
    int dot = token.indexOf('.');
    try {
      return dot < 0 ? 0 : Long.parseUnsignedLong(token, dot + 1, token.length(), 10);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  @Override
  public synchronized void ended(String username) {
    if (users.remove(username) != null) {
      unused.values().removeIf(login -> login.user().name.equals(username));
      used.values().removeIf(login -> login.user().name.equals(username));
    }
  }

  @Override
  public synchronized void allEnded() {
    unused.clear();
    used.clear();
    users.clear();
  }

  @Override
  public synchronized long heapBytes() {
    return (long) size() * TOKEN_BYTES;
  }

  private static String token(String prefix, long index) {
    return prefix + "." + Long.toUnsignedString(index);
  }

  /** The shared secret of {@code token} with its separator, or else all of it. */
  private static String key(String token) {
    int end = token.indexOf(SEPARATOR);
    return end < 0 ? token : token.substring(0, end + 1);
  }

  private int size() {
    return unused.size() + used.size();
  }

  private void endExpired(long now) {
    for (Map<String, Login> logins : List.of(unused, used)) {
      while (!logins.isEmpty() && now - logins.values().iterator().next().deadlineNanos() > 0) {
        endFirst(logins);
      }
    }
  }

  private void endFirst(Map<String, Login> logins) {
    Iterator<Login> first = logins.values().iterator();
    countEnd(first.next().user());
    first.remove();
  }

  private void countEnd(User user) {
    if (--user.entries == 0) {
      users.remove(user.name);
    }
  }
}
