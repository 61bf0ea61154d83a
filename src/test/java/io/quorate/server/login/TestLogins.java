package io.quorate.server.login;

import io.quorate.server.config.LoginSettings;
import java.time.Duration;

/** The real tokens and passwords, for tests of other packages. */
public final class TestLogins {
  private TestLogins() {}

  /** Simple tokens that live for {@code ttl} after their last use. */
  public static TokenProvider tokens(Duration ttl) {
    return new SimpleTokens(ttl, System::nanoTime);
  }

  /** A hasher at the lowest cost. */
  public static PasswordHasher passwords() {
    return new PasswordHasher(LoginSettings.COST_MIN);
  }
}
