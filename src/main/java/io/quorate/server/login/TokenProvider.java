package io.quorate.server.login;

import io.quorate.core.auth.AuthInfo;
import io.quorate.node.LoginListener;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies the tokens of one kind. Thread-safe; no method blocks. The defaults are those
 * of tokens that say themselves whose they are, so that a member has nothing to remember.
 *
 * <p>A login is an entry of the log. Each member calls {@link #loggedIn} when it applies the entry,
 * so every member knows every simple token. The member that took the login then answers with the
 * result of {@link #issue}.
 */
public interface TokenProvider extends LoginListener {
  /**
   * Returns the random part of a token, which travels with the login. It is empty if the tokens say
   * themselves whose they are; then nobody needs to remember them.
   *
   * @param user the user, with the revision at which the password was compared
   */
  default String newPrefix(AuthInfo user) {
    return "";
  }

  /**
   * Returns the token of a login.
   *
   * @param prefix the result of {@link #newPrefix}
   * @param index the index of the login's entry
   * @throws io.quorate.base.EtcdException if this member can only verify tokens
   */
  String issue(String prefix, long index, AuthInfo user);

  /**
   * Returns whose token this is, or null if it is unknown, altered or expired.
   *
   * @param revision the current revision of users and roles, which a simple token stands for; a
   *     signed token carries that of its login
   */
  @Nullable AuthInfo verify(String token, long revision);

  /**
   * Returns the index of the login's entry, or 0 if the token has none. A member that has not
   * applied this index may not know the token yet: confirm a read first, and verify again.
   */
  default long loginIndex(String token) {
    return 0;
  }

  /** The heap that the remembered tokens take. */
  default long heapBytes() {
    return 0;
  }
}
