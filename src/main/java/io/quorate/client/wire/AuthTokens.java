package io.quorate.client.wire;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The auth token that calls carry when the client has credentials. Calls whose token has expired
 * share one {@code Authenticate} call for a new one.
 */
final class AuthTokens {
  /** The token for a cluster that needs none, because authentication is not enabled there. */
  static final String NONE = "";

  private final Optional<Credentials> credentials;
  private final GrpcChannel channel;
  private volatile @Nullable String token;
  private @Nullable CompletableFuture<String> renewal;

  AuthTokens(Optional<Credentials> credentials, GrpcChannel channel) {
    this.credentials = credentials;
    this.channel = channel;
  }

  /** Whether the client authenticates at all. */
  boolean hasCredentials() {
    return credentials.isPresent();
  }

  /** Whether a call must wait for the first token. */
  boolean isMissing() {
    return token == null && hasCredentials();
  }

  /** Uses a token that somebody else has issued. */
  void use(String issued) {
    token = issued;
    channel.balancer().onLogin();
  }

  /** The token that new calls carry; null without credentials or while there is none. */
  @Nullable String token() {
    return token;
  }

  /**
   * Returns a token other than {@code old}. It is the current one if another call has renewed it
   * already, otherwise the result of the renewal in flight or of a new one.
   */
  CompletionStage<String> renew(@Nullable String old) {
    return replace(old, true);
  }

  /**
   * As {@link #renew}, but calls keep {@code old} until there is another, since it may be valid.
   */
  CompletionStage<String> refresh(@Nullable String old) {
    return replace(old, false);
  }

  private synchronized CompletionStage<String> replace(@Nullable String old, boolean isInvalid) {
    // In this order: a renewal sets the token before it is done.
    CompletableFuture<String> running = renewal;
    if (running != null && !running.isDone()) {
      return running;
    }
    String current = token;
    if (current != null && !current.equals(old)) {
      return CompletableFuture.completedFuture(current);
    }
    if (isInvalid) {
      token = null;
    }
    CompletableFuture<String> started = new CompletableFuture<>();
    renewal = started;
    var _ =
        issue(credentials.orElseThrow())
            .whenComplete((issued, wrapped) -> {
              Throwable failure = wrapped == null ? null : ClientException.unwrap(wrapped);
              if (failure == null || isNotNeeded(failure)) {
                String next = failure == null ? issued : NONE;
                token = next;
                started.complete(next);
                channel.balancer().onLogin();
              } else {
                if (failure instanceof ClientException.Refused) {
                  token = null;
                }
                started.completeExceptionally(failure);
              }
            });
    return started;
  }

  private CompletionStage<String> issue(Credentials who) {
    if (who.source().isEmpty()) {
      return logIn(who.user(), who.password());
    }
    CompletionStage<String> secret =
        CompletableFuture.supplyAsync(() -> read(who.source().get()), Thread::startVirtualThread);
    return who.user().isEmpty()
        ? secret.thenApply(String::strip)
        : secret.thenCompose(password -> logIn(who.user(), password));
  }

  /** A supplier that fails is like an outage, so that the holders of leases keep trying. */
  private static String read(Supplier<String> source) {
    try {
      return Objects.requireNonNull(source.get(), "it returned null");
    } catch (RuntimeException e) {
      ClientException failure =
          new ClientException.Unavailable("the supplier of credentials failed: " + e);
      failure.initCause(e);
      throw failure;
    }
  }

  private CompletionStage<String> logIn(String user, String password) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    return channel.call(RpcMethods.AUTHENTICATE, request, AuthenticateResponse::getToken);
  }

  private static boolean isNotNeeded(Throwable failure) {
    return failure instanceof ClientException.Refused refused
        && refused.error().equals(Optional.of(EtcdError.AUTH_NOT_ENABLED));
  }
}
