package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.RpcMethods;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.ctl.session.Connector.Target;
import java.time.Duration;
import java.util.Objects;

/**
 * As whom the console calls the cluster: as the flags say, or as the user who has logged in on the
 * page. There is one operator, so all tabs share it. Thread-safe.
 */
final class Login implements AutoCloseable {
  /** The page waits for the probe before it shows anything. */
  private static final Duration PROBE_MAX = Duration.ofSeconds(2);

  /** A token that no member accepts. Without one, a client certificate would act as a login. */
  private static final String NOBODY = "logged-out";

  private final Target flags;
  private final boolean allowsWrites;
  private volatile Cluster cluster;

  Login(Target flags, boolean allowsWrites) {
    this.flags = flags;
    this.allowsWrites = allowsWrites;
    this.cluster = new Cluster(flags);
  }

  Cluster cluster() {
    return cluster;
  }

  boolean allowsWrites() {
    return allowsWrites;
  }

  Json session() {
    Cluster current = cluster;
    String version = Login.class.getPackage().getImplementationVersion();
    Json json =
        new Json()
            .text("version", Objects.requireNonNullElse(version, ""))
            .flag("allowWrites", allowsWrites)
            .labels("endpoints", current.endpoints().stream().map(Endpoint::toString).toList())
            .flag("login", false);
    current.user().ifPresent(user -> json.label("user", user));
    try {
      var probe = KeyReader.range(ByteString.copyFromUtf8("/"), 0).setSerializable(true);
      current.any().within(PROBE_MAX).call(RpcMethods.RANGE, probe.setCountOnly(true).build());
    } catch (Failure e) {
      // After a logout, only an answer shows that the cluster needs no login.
      if (e.code() == Code.LOGIN || current.target().token().equals(NOBODY)) {
        json.flag("login", true).label("loginMessage", e.text());
      }
    }
    return json;
  }

  Json logIn(Request request) {
    Credentials who = new Credentials(request.text("user"), request.text("password"));
    Cluster next = new Cluster(new Target(flags.settings().with(who), flags.tls(), ""));
    try {
      next.any().login();
    } catch (Failure e) {
      next.close();
      throw e;
    }
    replace(next);
    return session();
  }

  Json logOut() {
    replace(new Cluster(new Target(flags.settings().withoutCredentials(), flags.tls(), NOBODY)));
    return session();
  }

  private synchronized void replace(Cluster next) {
    Cluster former = cluster;
    if (former.isClosed()) {
      next.close();
    } else {
      cluster = next;
      former.close();
    }
  }

  @Override
  public synchronized void close() {
    cluster.close();
  }
}
