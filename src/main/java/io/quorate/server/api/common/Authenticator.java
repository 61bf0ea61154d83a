package io.quorate.server.api.common;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.Requester;
import io.quorate.net.grpc.RequestContext;
import io.quorate.server.login.CertificateLogin;
import io.quorate.server.login.TokenProvider;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whom a call acts for: the user of its token, or without one that of the client's
 * certificate. Thread-safe; costs nothing while authentication is off.
 */
public final class Authenticator {
  private static final String TOKEN = "token";

  /** Where clients of the JSON gateway put the token. */
  private static final String AUTHORIZATION = "authorization";

  private static final String BEARER = "Bearer ";

  private final Supplier<AuthState> auth;
  private final TokenProvider tokens;
  private final boolean certificates;

  /**
   * @param auth the users and roles, as new as what reads see
   * @param certificates whether a certificate is a login
   */
  public Authenticator(Supplier<AuthState> auth, TokenProvider tokens, boolean certificates) {
    this.auth = auth;
    this.tokens = tokens;
    this.certificates = certificates;
  }

  /** Whether calls need a login. */
  public boolean isOn() {
    return auth.get().isEnabled();
  }

  /**
   * What the client of a call may do.
   *
   * @throws io.quorate.base.EtcdException if its token is unknown or expired
   */
  public AccessCheck access(RequestContext context) {
    AuthState state = auth.get();
    return new AccessCheck(state, client(context, state));
  }

  /** Whom a call acts for; null if nobody has logged in, or while authentication is off. */
  public @Nullable AuthInfo client(RequestContext context) {
    return client(context, auth.get());
  }

  /** The client of a call that only root may make. */
  public Requester requester(RequestContext context) {
    return new Requester.Client(client(context));
  }

  /** The name of the user whom a call acts for; empty if that is nobody whom this member knows. */
  public String name(RequestContext context) {
    try {
      AuthInfo client = client(context);
      return client == null ? "" : client.username();
    } catch (EtcdException unknown) {
      return "";
    }
  }

  private @Nullable AuthInfo client(RequestContext context, AuthState state) {
    if (!state.isEnabled()) {
      return null;
    }
    String token = token(context);
    if (token == null) {
      return certificates ? certified(context, state.revision()) : null;
    }
    AuthInfo client = tokens.verify(token, state.revision());
    if (client == null) {
      throw EtcdError.INVALID_AUTH_TOKEN.exception();
    }
    return client;
  }

  private static @Nullable AuthInfo certified(RequestContext context, long revision) {
    SSLSession tls = context.peer().tls();
    boolean byGateway = context.metadata(CertificateLogin.GATEWAY_HEADER) != null;
    return tls == null || byGateway ? null : CertificateLogin.of(tls, revision);
  }

  /**
   * Whether the token of a call is from a login that this member may not have applied yet.
   *
   * @param appliedIndex the last applied index
   */
  public boolean isAhead(RequestContext context, long appliedIndex) {
    String token = isOn() ? token(context) : null;
    return token != null && Long.compareUnsigned(tokens.loginIndex(token), appliedIndex) > 0;
  }

  private static @Nullable String token(RequestContext context) {
    String token = context.metadata(TOKEN);
    if (token == null) {
      token = context.metadata(AUTHORIZATION);
    }
    return token != null && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
  }

  /**
   * The permission for the views of one read. If rights change between two views, the read ends
   * with "revision of auth store is old".
   */
  public Runnable permission(RequestContext context, KvOp op) {
    return new Runnable() {
      private @Nullable AuthInfo client;

      @Override
      public void run() {
        AuthState state = auth.get();
        if (state.isEnabled()) {
          if (client == null) {
            client = client(context, state);
          }
          new AccessCheck(state, client).execute(op, Authenticator::noKeys);
        }
      }
    };
  }

  /** A read attaches nothing to leases. */
  private static void noKeys(long lease, Consumer<Bytes> visitor) {}
}
