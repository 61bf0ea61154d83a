package io.quorate.server;

import io.quorate.node.Node;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.server.api.EtcdServices;
import io.quorate.server.config.AuditSettings;
import io.quorate.server.config.LoginSettings;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TracingSettings;
import io.quorate.server.login.PasswordHasher;
import io.quorate.server.login.TokenProviders;
import io.quorate.server.ops.audit.AuditLog;
import io.quorate.server.ops.tracing.OpenTelemetryTracing;
import io.quorate.server.ops.tracing.RequestTracing;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What accompanies every call of a client.
 *
 * @param logins find out who the client is
 * @param tracing follows the call
 * @param audit records the call, if a flag asks for that
 */
record CallContext(EtcdServices.Logins logins, RequestTracing tracing, Optional<AuditLog> audit) {
  /** Loads OpenTelemetry only if it is used. */
  static CallContext of(ServerConfig config) throws StartException {
    LoginSettings logins = config.logins();
    Optional<TracingSettings> tracing = config.tracing();
    EtcdServices.Logins login =
        new EtcdServices.Logins(
            TokenProviders.open(logins.tokens()),
            new PasswordHasher(logins.bcryptCost()),
            config.urls().clientSecurity().settings().trust().clientCertAuth());
    Optional<AuditSettings> settings = config.audit();
    Optional<AuditLog> audit =
        settings.isPresent() ? Optional.of(AuditLog.open(settings.get())) : Optional.empty();
    return new CallContext(
        login,
        tracing.isPresent() ? OpenTelemetryTracing.start(tracing.get()) : RequestTracing.NONE,
        audit);
  }

  /** Writes the rest of the audit log, for a bounded time. */
  CompletionStage<Void> closeAudit() {
    return audit.map(AuditLog::close).orElse(CompletableFuture.completedFuture(null));
  }

  Node.Listeners listeners(DataDir dataDir) {
    return new Node.Listeners(
        tracing.proposals(),
        logins.tokens(),
        dataDir::raiseFormat,
        dataDir::linkStore,
        dataDir::deleteEtcdFiles);
  }
}
