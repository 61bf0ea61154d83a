package io.quorate.server.api;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.net.grpc.RequestContext;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.login.TestLogins;
import io.quorate.server.login.TokenProvider;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Clients for services that are tested without the others. */
public final class TestClients {
  public static final String USER = "alice";

  private TestClients() {}

  /** Authentication is disabled. */
  public static Authenticator withoutUsers() {
    return new Authenticator(
        () -> AuthState.INITIAL, TestLogins.tokens(Duration.ofMinutes(5)), false);
  }

  /** Authentication is enabled, and the client of {@link #context} may only read {@code key}. */
  public static Authenticator reading(String key) {
    return of(state(key));
  }

  /** Like {@link #reading}, for a client that may only write {@code key}. */
  static Authenticator writing(String key) {
    return of(state(Permission.Type.WRITE, key));
  }

  private static Authenticator of(AuthState state) {
    TokenProvider tokens = TestLogins.tokens(Duration.ofMinutes(5));
    tokens.loggedIn("prefix", 1, new AuthInfo(USER, 1));
    return new Authenticator(() -> state, tokens, false);
  }

  /** Authentication is enabled, and {@link #USER} may only read {@code key}. */
  public static AuthState state(String key) {
    return state(Permission.Type.READ, key);
  }

  private static AuthState state(Permission.Type type, String key) {
    Role role = new Role("reader", List.of(new Permission(type, Bytes.utf8(key), Bytes.EMPTY)));
    User user = new User(USER, User.Password.DISABLED, List.of(role.name()));
    return AuthState.restore(true, 2, List.of(user), List.of(role));
  }

  /** The context of a call by the client of {@link #reading}. */
  public static RequestContext context() {
    return RequestContext.of("/etcdserverpb.KV/Range", Map.of("token", "prefix.1"));
  }
}
