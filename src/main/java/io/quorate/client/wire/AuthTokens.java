package io.quorate.client.wire;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The auth token that calls carry when the client has credentials. Calls whose token has expired
 * share one {@code Authenticate} call for a new one.
 */
public final class AuthTokens {
  /** The token for a cluster that needs none, because authentication is not enabled there. */
  static final String NONE = "";

  private final Optional<Credentials> credentials;
  private final Transport channel;
  private final Runnable onLogin;
  private final SuppliedSecrets supplied;
  private volatile @Nullable String token;
  private @Nullable CompletableFuture<String> renewal;

  /** Why the latest login has failed; null if it has not. */
  private volatile @Nullable String loginFailure;

  /** {@code onLogin} runs whenever there is a new token. */
  public AuthTokens(Optional<Credentials> credentials, Transport channel, Runnable onLogin) {
    this.onLogin = onLogin;
    this.credentials = credentials;
    this.channel = channel;
    this.supplied = new SuppliedSecrets(channel);
  }

  /** Whether the client authenticates at all. */
  public boolean hasCredentials() {
    return credentials.isPresent();
  }

  /** Whether a call must wait for the first token. */
  public boolean isMissing() {
    return token == null && hasCredentials();
  }

  /**
   * Whether a supplier has the password or the tokens. A rejected token is then never final, since
   * the supplier or the cluster may lag behind a rotation.
   */
  public boolean areSupplied() {
    return credentials.filter(who -> who.source().isPresent()).isPresent();
  }

  /** The failure of a call whose supplied tokens were all rejected with {@code text}. */
  public static ClientException lateToken(String text) {
    return SuppliedSecrets.outage("has a token that was refused: " + text, null);
  }

  /** Why there is no token, which a member cannot know; {@code rejection} is what it has said. */
  String explain(String rejection) {
    String why = loginFailure;
    return why == null ? rejection : why;
  }

  /** Uses a token that somebody else has issued. */
  void use(String issued) {
    token = issued;
    onLogin.run();
  }

  /** The token that new calls carry; null without credentials or while there is none. */
  public @Nullable String token() {
    return token;
  }

  /**
   * Returns a token other than {@code old}. It is the current one if another call has renewed it
   * already, otherwise the result of the renewal in flight or of a new one.
   */
  public CompletionStage<String> renew(@Nullable String old) {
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
        issue(credentials.orElseThrow(), isInvalid ? old : null)
            .whenComplete((issued, wrapped) -> {
              Throwable failure = wrapped == null ? null : ClientException.unwrap(wrapped);
              if (failure == null || isRefusal(failure, EtcdError.AUTH_NOT_ENABLED)) {
                String next = failure == null ? issued : NONE;
                loginFailure = null;
                token = next;
                started.complete(next);
                onLogin.run();
              } else {
                loginFailure = describe(failure);
                if (failure instanceof ClientException.Refused) {
                  token = null;
                }
                started.completeExceptionally(failure);
              }
            });
    return started;
  }

  private CompletionStage<String> issue(Credentials who, @Nullable String rejected) {
    if (who.source().isEmpty()) {
      return logIn(who.user(), who.password());
    }
    CompletionStage<String> secret = supplied.read(who.source().get());
    return who.user().isEmpty()
        ? secret
            .thenApply(String::strip)
            .whenComplete((issued, failure) -> supplied.reportToken(issued, failure, rejected))
        : secret
            .thenCompose(password -> logIn(who.user(), password))
            .exceptionallyCompose(SuppliedSecrets::mayBeLate)
            .whenComplete(supplied::report);
  }

  private CompletionStage<String> logIn(String user, String password) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    return channel.call(RpcMethods.AUTHENTICATE, request, AuthenticateResponse::getToken);
  }

  /** Other messages quote the state of the connections, which is about to quote this one. */
  private static String describe(Throwable failure) {
    String text = String.valueOf(failure.getMessage());
    return failure instanceof ClientException.Refused || text.startsWith(SuppliedSecrets.SUBJECT)
        ? text
        : "the login got no response";
  }

  private static boolean isRefusal(Throwable failure, EtcdError error) {
    return failure instanceof ClientException.Refused refused
        && refused.error().equals(Optional.of(error));
  }

  /**
   * Asks the user's supplier for a password or a token. A supplier that fails, hangs or lags behind
   * a rotation is like an outage, so that the holders of leases keep trying.
   */
  private static final class SuppliedSecrets {
    /** The calls that may hang at a time, each on a thread of its own. */
    private static final int CALLS_MAX = 16;

    private static final String SUBJECT = "the supplier of credentials ";

    private final Transport channel;
    private final Semaphore calls = new Semaphore(CALLS_MAX);
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private volatile @Nullable String lastToken;

    SuppliedSecrets(Transport channel) {
      this.channel = channel;
    }

    /** Fails after the call time-out, and then interrupts the supplier. */
    CompletionStage<String> read(Supplier<String> source) {
      CompletableFuture<String> secret = new CompletableFuture<>();
      if (!calls.tryAcquire()) {
        return CompletableFuture.failedFuture(
            outage("has " + CALLS_MAX + " calls that hang", null));
      }
      Runnable interrupt =
          channel
              .scheduler()
              .spawn(() -> {
                try {
                  secret.complete(Objects.requireNonNull(source.get(), "it returned null"));
                } catch (Throwable e) {
                  secret.completeExceptionally(outage("failed: " + e, e));
                } finally {
                  calls.release();
                }
              });
      Optional<Future<?>> timer =
          channel.schedule(
              channel.callMillis(),
              () -> {
                if (secret.completeExceptionally(outage("has not returned in time", null))) {
                  interrupt.run();
                }
              });
      return secret.whenComplete((_, _) -> timer.ifPresent(it -> it.cancel(false)));
    }

    static CompletionStage<String> mayBeLate(Throwable wrapped) {
      Throwable failure = ClientException.unwrap(wrapped);
      return CompletableFuture.failedFuture(
          isRefusal(failure, EtcdError.AUTH_FAILED)
              ? outage("has a password that was refused: " + failure.getMessage(), failure)
              : failure);
    }

    private static ClientException outage(String what, @Nullable Throwable cause) {
      ClientException failure = new ClientException.Unavailable(SUBJECT + what);
      failure.initCause(cause);
      return failure;
    }

    /** A token that was just rejected is logged, but used, since members may accept it later. */
    void reportToken(
        @Nullable String token, @Nullable Throwable failure, @Nullable String rejected) {
      if (token != null && token.equals(rejected)) {
        report(token, outage("has a token that was refused", null));
      } else if (token == null || !token.equals(lastToken)) {
        report(token, failure);
      }
      lastToken = token;
    }

    /** Logs the first of the logins that fail in a row. */
    void report(@Nullable String token, @Nullable Throwable wrapped) {
      Throwable failure = wrapped == null ? null : ClientException.unwrap(wrapped);
      boolean isOutage = failure instanceof ClientException.Unavailable;
      if (!isFailing.getAndSet(isOutage) && failure != null && isOutage) {
        System.getLogger("io.quorate.client")
            .log(
                System.Logger.Level.WARNING,
                "cannot log in, and will try again: " + failure.getMessage());
      }
    }
  }
}
