package io.quorate.node;

import io.quorate.core.auth.AuthInfo;

/**
 * Hears of logins at any member, and of what ends them. Called on the thread that applies entries,
 * before the clients of these entries are answered; must not block.
 */
public interface LoginListener {
  /** Ignores logins. */
  LoginListener NONE = new LoginListener() {};

  /**
   * A user has logged in.
   *
   * @param tokenPrefix the random part of the token, or empty
   * @param index the index of the login's entry
   */
  default void loggedIn(String tokenPrefix, long index, AuthInfo user) {}

  /** The logins of a user are over: the password has changed, or the user was deleted. */
  default void ended(String username) {}

  /** All logins are over. */
  default void allEnded() {}
}
