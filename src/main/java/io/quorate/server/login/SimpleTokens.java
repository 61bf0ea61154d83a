package io.quorate.server.login;

import io.quorate.base.Heap;
import io.quorate.core.auth.AuthInfo;
import io.quorate.node.config.MemoryLimits;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Simple tokens: random letters and the index of the login, {@code ZlOaNyKiTbDzLUqW.42}. A token
 * expires when it has not been used for a while; each member counts the uses it has seen.
 */
final class SimpleTokens implements TokenProvider {
  /** The heap that a token takes, rounded up. */
  private static final int TOKEN_BYTES = 256;

  /** The most tokens of all users; a further one replaces the oldest. */
  static final int TOKENS_MAX =
      (int) Math.min(100_000, MemoryLimits.usersBytes(Heap.MAX_BYTES) / TOKEN_BYTES);

  /** The most tokens of one user; a further login ends the user's oldest one. */
  static final int TOKENS_PER_USER_MAX = 10_000;

  /** A use refreshes a token once its TTL divided by this has passed. */
  private static final int REFRESH_DIVISOR = 16;

  private static final int PREFIX_LETTERS = 16;
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

  private record Login(String username, long deadlineNanos) {}

  private final SecureRandom random = new SecureRandom();
  private final long ttlNanos;
  private final LongSupplier nanoTime;

  /** In the order of their deadlines, since a prolonged token moves to the end. */
  private final Map<String, Login> logins = new LinkedHashMap<>();

  /** The tokens of each user, oldest first. */
  private final Map<String, Set<String>> byUser = new HashMap<>();

  /**
   * @param ttl the lifetime of an unused token
   */
  SimpleTokens(Duration ttl, LongSupplier nanoTime) {
    this.ttlNanos = ttl.toNanos();
    this.nanoTime = nanoTime;
  }

  @Override
  public String newPrefix() {
    StringBuilder prefix = new StringBuilder(PREFIX_LETTERS);
    for (int i = 0; i < PREFIX_LETTERS; i++) {
      prefix.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return prefix.toString();
  }

  @Override
  public synchronized void remember(String prefix, long index, String username) {
    long now = nanoTime.getAsLong();
    endExpired(now);
    Set<String> own = byUser.computeIfAbsent(username, name -> new LinkedHashSet<>());
    if (own.size() >= TOKENS_PER_USER_MAX) {
      logins.remove(removeFirst(own));
    }
    String token = token(prefix, index);
    own.add(token);
    // The name may be long, and each login has decoded a copy of it.
    logins.put(token, new Login(username.intern(), now + ttlNanos));
    if (logins.size() > TOKENS_MAX) {
      end(logins.keySet().iterator().next());
    }
  }

  @Override
  public String issue(String prefix, long index, AuthInfo user) {
    return token(prefix, index);
  }

  @Override
  public synchronized @Nullable AuthInfo verify(String token, long revision) {
    Login login = logins.get(token);
    if (login == null) {
      return null;
    }
    long now = nanoTime.getAsLong();
    if (now - login.deadlineNanos() > 0) {
      end(token);
      return null;
    }
    if (login.deadlineNanos() - now <= ttlNanos - ttlNanos / REFRESH_DIVISOR) {
      logins.remove(token);
      logins.put(token, new Login(login.username(), now + ttlNanos));
    }
    return new AuthInfo(login.username(), revision);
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
  public synchronized void invalidate(String username) {
    Set<String> own = byUser.remove(username);
    if (own != null) {
      logins.keySet().removeAll(own);
    }
  }

  @Override
  public synchronized void invalidateAll() {
    logins.clear();
    byUser.clear();
  }

  @Override
  public synchronized long heapBytes() {
    return (long) logins.size() * TOKEN_BYTES;
  }

  private static String token(String prefix, long index) {
    return prefix + "." + Long.toUnsignedString(index);
  }

  private void endExpired(long now) {
    Iterator<Map.Entry<String, Login>> oldest = logins.entrySet().iterator();
    while (oldest.hasNext()) {
      Map.Entry<String, Login> each = oldest.next();
      if (now - each.getValue().deadlineNanos() <= 0) {
        return;
      }
      oldest.remove();
      forget(each.getValue().username(), each.getKey());
    }
  }

  private void end(String token) {
    Login login = logins.remove(token);
    if (login != null) {
      forget(login.username(), token);
    }
  }

  private void forget(String username, String token) {
    Set<String> own = byUser.get(username);
    if (own != null && own.remove(token) && own.isEmpty()) {
      byUser.remove(username);
    }
  }

  private static String removeFirst(Set<String> tokens) {
    Iterator<String> first = tokens.iterator();
    String token = first.next();
    first.remove();
    return token;
  }
}
