package io.quorate.server.api;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.User;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.RequestContext;
import io.quorate.node.commands.AuthRequests;
import io.quorate.node.raft.RaftRequests;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.server.login.PasswordHasher;
import io.quorate.server.login.TokenProvider;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A login. It compares the password, and then proposes the login, so that all members know the
 * token. The log never has a password.
 *
 * <p>Users may change in between: then the password may be an old one, and is compared again.
 */
final class Login {
  /** How often a password is compared at most because users have changed. */
  private static final int TRIES_MAX = 10;

  private final Supplier<AuthState> auth;
  private final RaftRequests requests;
  private final PasswordHasher passwords;
  private final TokenProvider tokens;

  Login(
      Supplier<AuthState> auth,
      RaftRequests requests,
      PasswordHasher passwords,
      TokenProvider tokens) {
    this.auth = auth;
    this.requests = requests;
    this.passwords = passwords;
    this.tokens = tokens;
  }

  /** The hasher of passwords. */
  PasswordHasher passwords() {
    return passwords;
  }

  /** Logs the client of {@code context} in. */
  CompletionStage<String> token(AuthenticateRequest request, RequestContext context) {
    return requests.readIndex().thenCompose(confirmed -> login(request, host(context), 1));
  }

  private static String host(RequestContext context) {
    String address = context.peer().address();
    int port = address.lastIndexOf(':');
    return port < 0 ? address : address.substring(0, port);
  }

  /** Returns the token. */
  private CompletionStage<String> login(AuthenticateRequest request, String host, int tries) {
    AuthState state = auth.get();
    return compare(state, request, host)
        .thenCompose(right -> {
          if (!right) {
            throw EtcdError.AUTH_FAILED.exception();
          }
          String prefix = tokens.newPrefix(new AuthInfo(request.getName(), state.revision()));
          return requests
              .propose(new StateMachineCommand.Login(request.getName(), prefix))
              .thenCompose(response -> {
                CommandResponse.LoggedIn login = (CommandResponse.LoggedIn) response;
                if (login.user().revision() == state.revision()) {
                  return CompletableFuture.completedStage(
                      tokens.issue(prefix, login.index(), login.user()));
                }
                if (tries == TRIES_MAX) {
                  throw EtcdError.AUTH_OLD_REVISION.exception();
                }
                return login(request, host, tries + 1);
              });
        });
  }

  /** Whether the password is right; an unknown user takes as long as a wrong password. */
  private CompletionStage<Boolean> compare(
      AuthState state, AuthenticateRequest request, String host) {
    if (!state.isEnabled()) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    User.Password known = state.user(request.getName()).map(User::password).orElse(null);
    if (known != null && known.disabled()) {
      throw AuthRequests.noPassword();
    }
    Bytes hash = known == null ? null : known.hash();
    return passwords.verify(request.getName(), request.getPassword(), hash, host);
  }
}
