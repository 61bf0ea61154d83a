package io.quorate.server;

import io.quorate.node.Node;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.server.api.EtcdServices;
import io.quorate.server.api.TokenListener;
import io.quorate.server.config.LoginSettings;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TracingSettings;
import io.quorate.server.login.PasswordHasher;
import io.quorate.server.login.TokenProviders;
import io.quorate.server.ops.tracing.OpenTelemetryTracing;
import io.quorate.server.ops.tracing.RequestTracing;
import java.util.Optional;

/**
 * What accompanies every call of a client.
 *
 * @param logins find out who the client is
 * @param tracing follows the call
 */
record CallContext(EtcdServices.Logins logins, RequestTracing tracing) {
  /** Loads OpenTelemetry only if it is used. */
  static CallContext of(ServerConfig config) throws StartException {
    LoginSettings logins = config.clients().connections().logins();
    Optional<TracingSettings> tracing = config.clients().connections().tracing();
    return new CallContext(
        new EtcdServices.Logins(
            TokenProviders.open(logins.tokens()),
            new PasswordHasher(logins.bcryptCost()),
            config.urls().clientSecurity().settings().trust().clientCertAuth()),
        tracing.isPresent() ? OpenTelemetryTracing.start(tracing.get()) : RequestTracing.NONE);
  }

  Node.Listeners listeners(DataDir dataDir) {
    return new Node.Listeners(
        tracing.proposals(), new TokenListener(logins.tokens()), dataDir::raiseFormat);
  }
}
