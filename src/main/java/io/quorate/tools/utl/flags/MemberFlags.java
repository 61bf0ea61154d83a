package io.quorate.tools.utl.flags;

import io.quorate.base.GoNumbers;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The flags and variables of {@code etcdctl} that say how to call a member. */
public final class MemberFlags {
  /** As in etcdctl, an empty variable is not set. */
  static final class TrueIfEmpty implements ITypeConverter<Boolean> {
    @Override
    public Boolean convert(String text) {
      return text.isEmpty() || GoNumbers.parseBool(text);
    }
  }

  @Option(
      names = "--endpoints",
      paramLabel = "URL",
      description = "URL of a member; default 127.0.0.1:2379")
  private String endpoints = variable("ETCDCTL_ENDPOINTS", "127.0.0.1:2379");

  @Option(
      names = "--insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      converter = TrueIfEmpty.class,
      defaultValue = "${env:ETCDCTL_INSECURE_TRANSPORT:-true}",
      paramLabel = "BOOL",
      description = "if false, endpoints without a scheme use TLS; default true")
  private boolean allowsPlain = true;

  @Option(names = "--cacert", paramLabel = "FILE", description = "PEM file with trusted CAs")
  private String authorities = variable("ETCDCTL_CACERT", "");

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file with the client certificate")
  private String certificate = variable("ETCDCTL_CERT", "");

  @Option(names = "--key", paramLabel = "FILE", description = "PEM file with its private key")
  private String key = variable("ETCDCTL_KEY", "");

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "name and password of the user")
  private String user = variable("ETCDCTL_USER", "");

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description = "password, if not part of --user")
  private String password = variable("ETCDCTL_PASSWORD", "");

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      description = "timeout, such as 90s or 15m; default one day")
  private String timeout = variable("ETCDCTL_COMMAND_TIMEOUT", "");

  /** Picocli would replace {@code $$} and references to variables in a default value. */
  private static String variable(String name, String ifEmpty) {
    String value = System.getenv().getOrDefault(name, "");
    return value.isEmpty() ? ifEmpty : value;
  }

  /** The given endpoints, at least one. */
  public List<String> endpoints() {
    return List.of(endpoints.split(",", -1));
  }

  /** Whether the client logs in with a password. */
  public boolean hasUser() {
    return !user.isEmpty();
  }

  /** The time-out of the whole command. */
  public Duration timeout() {
    return timeoutOr(ClientBuilder.TIMEOUT_MAX);
  }

  /** The value of {@code --command-timeout}, or else {@code byDefault}. */
  public Duration timeoutOr(Duration byDefault) {
    return timeout.isEmpty() ? byDefault : parsed(timeout);
  }

  /** Opens a client whose calls take at most {@code most}, and at most {@link #timeout}. */
  public Client open(Duration most) {
    Duration limit = min(timeout(), most);
    return open(builder -> builder.callTimeout(limit));
  }

  /**
   * Opens a client whose calls take at most {@code --command-timeout}, or else {@code byDefault}.
   *
   * @param attempts how many members a read may try in this time
   */
  public Client open(Duration byDefault, int attempts) {
    Duration limit = timeoutOr(byDefault);
    return open(builder -> builder.callTimeout(limit).attemptTimeout(limit.dividedBy(attempts)));
  }

  private Client open(UnaryOperator<ClientBuilder> timeouts) {
    try {
      return timeouts.apply(builder()).open();
    } catch (IllegalArgumentException e) {
      throw new CommandException(Exit.BAD_ARGUMENTS, String.valueOf(e.getMessage()));
    }
  }

  private ClientBuilder builder() {
    return new Access(endpoints(), !allowsPlain, authorities, certificate, key, user, password)
        .builder();
  }

  private static Duration parsed(String text) {
    Duration duration = Arguments.duration("command-timeout", text);
    if (duration.isNegative() || duration.isZero()) {
      throw new CommandException(Exit.INTERRUPTED, "context deadline exceeded");
    }
    return min(duration, ClientBuilder.TIMEOUT_MAX);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
