package io.quorate.tools.console;

import io.quorate.base.RawText;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ConnectionState;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.ChannelSettings.Routing;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.TlsFiles;
import io.quorate.net.x509.CertificateNames;
import io.quorate.net.x509.Pem;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.ctl.session.Connector.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The connections of one user to the cluster and to each of its members. Thread-safe. */
final class Cluster implements AutoCloseable {
  /** The time-out of a scan or a defragmentation. Both fail sooner if their member does. */
  static final Duration LONG_CALL_MAX = ClientBuilder.TIMEOUT_MAX;

  /** Members leave its reads out of the load that they report. */
  private static final String USER_AGENT = "quorate-console";

  private final Target target;
  private final Optional<String> user;
  private final BlockingChannel any;
  private final Map<Endpoint, BlockingChannel> members = new HashMap<>();

  /**
   * Starts to connect.
   *
   * @throws IllegalArgumentException if the TLS files cannot be used
   */
  Cluster(Target target) {
    ChannelSettings given = target.settings().withUserAgent(USER_AGENT);
    this.target = new Target(given, target.tls(), target.token());
    this.user = given.credentials().map(Credentials::user).or(this::commonName);
    Duration call = given.timeouts().call();
    // A client of endpoints without TLS would follow the member list to others without.
    boolean syncs = !target.wantsTls() || given.endpoints().stream().allMatch(Endpoint::isTls);
    // Half of the time is left for another member if one does not respond.
    Timeouts timeouts = new Timeouts(call, call.dividedBy(2));
    any =
        link(
            GrpcChannel.open(
                given.with(timeouts).with(syncs ? Routing.MEMBER_LIST : Routing.ENDPOINTS)),
            false);
  }

  private BlockingChannel link(GrpcChannel channel, boolean givesUp) {
    if (!target.token().isEmpty()) {
      channel.useToken(target.token());
    }
    return new BlockingChannel(channel, target.settings().timeouts().call(), givesUp);
  }

  /** The endpoints of the flags. */
  List<Endpoint> endpoints() {
    return target.settings().endpoints();
  }

  Target target() {
    return target;
  }

  TlsFiles tls() {
    return target.tls();
  }

  Optional<String> user() {
    return user;
  }

  /** The user of calls without a token. */
  private Optional<String> commonName() {
    if (!target.token().isEmpty() || tls().identity().isEmpty()) {
      return Optional.empty();
    }
    Path file = tls().identity().get().certificate();
    try {
      String pem = RawText.of(Files.readAllBytes(file));
      return Optional.of(CertificateNames.commonName(Pem.chain(pem).getFirst()))
          .filter(name -> !name.isEmpty());
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** See {@link Target#usable}. */
  Optional<Endpoint> usable(String url) {
    return target.usable(url);
  }

  /** Calls to whichever member is ready. */
  BlockingChannel any() {
    return any;
  }

  /** Linearizable reads. */
  KeyReader keys() {
    return new KeyReader(any, false, this::readyMembers);
  }

  /** The monitor keeps a channel to each member. */
  private synchronized List<GrpcChannel> readyMembers() {
    return members.values().stream()
        .map(BlockingChannel::channel)
        .filter(
            channel -> channel.states().current().status() != ConnectionState.Status.UNAVAILABLE)
        .toList();
  }

  /** Serializable reads from one member, which wait for it although it has no leader. */
  KeyReader keysAt(Endpoint endpoint) {
    return new KeyReader(
        new BlockingChannel(at(endpoint).channel(), any.timeout(), false), true, List::of);
  }

  /** Calls to one endpoint, which is one of the flags or {@link #usable}. */
  synchronized BlockingChannel at(Endpoint endpoint) {
    if (isClosed()) {
      throw new Failure(Code.UNAVAILABLE, "the connection was closed");
    }
    ChannelSettings settings =
        target.settings().directTo(endpoint).with(new Timeouts(LONG_CALL_MAX, LONG_CALL_MAX));
    return members.computeIfAbsent(
        endpoint, same -> link(any.channel().openSibling(settings), true));
  }

  /** Closes the connections of {@link #at} to all other endpoints. */
  synchronized void retain(List<Endpoint> endpoints) {
    members.forEach((endpoint, link) -> {
      if (!endpoints.contains(endpoint)) {
        link.channel().close();
      }
    });
    members.keySet().retainAll(endpoints);
  }

  /** Opens a client for a watch, which may use {@code others} besides the flags' endpoints. */
  Client client(List<Endpoint> others) {
    List<Endpoint> all = Stream.concat(endpoints().stream(), others.stream()).distinct().toList();
    ClientBuilder builder = target.tls().client(all).userAgent(USER_AGENT).token(target.token());
    return target
        .settings()
        .credentials()
        .map(who -> builder.user(who.user(), who.password()))
        .orElse(builder)
        .open();
  }

  boolean isClosed() {
    return any.channel().isClosed();
  }

  @Override
  public synchronized void close() {
    retain(List.of());
    any.channel().close();
  }
}
