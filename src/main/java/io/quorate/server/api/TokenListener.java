package io.quorate.server.api;

import io.quorate.core.auth.AuthInfo;
import io.quorate.node.LoginListener;
import io.quorate.server.login.TokenProvider;

/** Tells a {@link TokenProvider} of the logins of all members. */
public record TokenListener(TokenProvider tokens) implements LoginListener {
  @Override
  public void loggedIn(String tokenPrefix, long index, AuthInfo user) {
    tokens.remember(tokenPrefix, index, user);
  }

  @Override
  public void ended(String username) {
    tokens.invalidate(username);
  }

  @Override
  public void allEnded() {
    tokens.invalidateAll();
  }
}
