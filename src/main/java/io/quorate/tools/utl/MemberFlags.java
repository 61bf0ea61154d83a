package io.quorate.tools.utl;

import io.quorate.base.GoNumbers;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The flags and variables of {@code etcdctl} that say how to call a member. */
final class MemberFlags {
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
      defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
      description = "URL of a member; default 127.0.0.1:2379")
  private String endpoints = "";

  @Option(
      names = "--insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      converter = TrueIfEmpty.class,
      defaultValue = "${env:ETCDCTL_INSECURE_TRANSPORT:-true}",
      paramLabel = "BOOL",
      description = "if false, endpoints without a scheme use TLS; default true")
  private boolean allowsPlain = true;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      defaultValue = "${env:ETCDCTL_CACERT:-}",
      description = "PEM file with trusted CAs")
  private String authorities = "";

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      defaultValue = "${env:ETCDCTL_CERT:-}",
      description = "PEM file with the client certificate")
  private String certificate = "";

  @Option(
      names = "--key",
      paramLabel = "FILE",
      defaultValue = "${env:ETCDCTL_KEY:-}",
      description = "PEM file with its private key")
  private String key = "";

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      defaultValue = "${env:ETCDCTL_USER:-}",
      description = "name and password of the user")
  private String user = "";

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      defaultValue = "${env:ETCDCTL_PASSWORD:-}",
      description = "password, if not part of --user")
  private String password = "";

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      defaultValue = "${env:ETCDCTL_COMMAND_TIMEOUT:-}",
      description = "time-out, such as 90s or 15m; default one day")
  private String timeout = "";

  /** The given endpoints, at least one. */
  List<String> endpoints() {
    return List.of(endpoints.split(",", -1));
  }

  /** Whether the client logs in with a password. */
  boolean hasUser() {
    return !user.isEmpty();
  }

  /** The time-out of the whole command. */
  Duration timeout() throws UtlException {
    return timeoutOr(ClientBuilder.TIMEOUT_MAX);
  }

  /** The value of {@code --command-timeout}, or else {@code byDefault}. */
  Duration timeoutOr(Duration byDefault) throws UtlException {
    return timeout.isEmpty() ? byDefault : parsed(timeout);
  }

  /** Opens a client whose calls take at most {@code most}, and at most {@link #timeout}. */
  Client open(Duration most) throws UtlException {
    Duration limit = min(timeout(), most);
    return open(builder -> builder.callTimeout(limit));
  }

  /**
   * Opens a client whose calls take at most {@code --command-timeout}, or else {@code byDefault}.
   *
   * @param attempts how many members a read may try in this time
   */
  Client open(Duration byDefault, int attempts) throws UtlException {
    Duration limit = timeoutOr(byDefault);
    return open(builder -> builder.callTimeout(limit).attemptTimeout(limit.dividedBy(attempts)));
  }

  private Client open(UnaryOperator<ClientBuilder> timeouts) throws UtlException {
    try {
      return timeouts.apply(builder()).open();
    } catch (IllegalArgumentException e) {
      throw refused(UtlException.Exit.BAD_ARGS, String.valueOf(e.getMessage()));
    }
  }

  private ClientBuilder builder() {
    return new Access(endpoints(), !allowsPlain, authorities, certificate, key, user, password)
        .builder();
  }

  private static Duration parsed(String text) throws UtlException {
    Duration duration = Arguments.duration("command-timeout", text);
    if (duration.isNegative() || duration.isZero()) {
      throw refused(UtlException.Exit.INTERRUPTED, "context deadline exceeded");
    }
    return min(duration, ClientBuilder.TIMEOUT_MAX);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private static UtlException refused(UtlException.Exit exit, String why) {
    return new UtlException(exit, why);
  }
}
