package io.quorate.server.login;

import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthInfo;
import io.quorate.node.config.StartException;
import io.quorate.server.config.LoginSettings.Tokens;
import java.time.Clock;
import org.jspecify.annotations.Nullable;

/** Creates the provider of the tokens that {@code --auth-token} names. */
public final class TokenProviders {
  private TokenProviders() {}

  /**
   * Creates a provider.
   *
   * @throws StartException if the keys of signed tokens are missing or do not fit
   */
  public static TokenProvider open(Tokens tokens) throws StartException {
    return switch (tokens) {
      case Tokens.Simple simple -> new SimpleTokens(simple.ttl(), System::nanoTime);
      case Tokens.Signed signed -> JwtTokens.open(signed, Clock.systemUTC());
      case Tokens.None _ -> new NoTokens();
    };
  }

  /** No login succeeds, and no token is valid. */
  private static final class NoTokens implements TokenProvider {
    @Override
    public String issue(String prefix, long index, AuthInfo user) {
      throw EtcdError.AUTH_FAILED.exception();
    }

    @Override
    public @Nullable AuthInfo verify(String token, long revision) {
      return null;
    }
  }
}
