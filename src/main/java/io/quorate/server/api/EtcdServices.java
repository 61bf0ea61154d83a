package io.quorate.server.api;

import io.quorate.core.statemachine.QuotaCost;
import io.quorate.net.grpc.CallMetrics;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.node.Node;
import io.quorate.server.login.PasswordHasher;
import io.quorate.server.login.TokenProvider;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.Function;

/** The method table of the client port, with all services. */
public final class EtcdServices {
  /** How often streams with {@code hasleader} are checked. */
  private static final Duration LEADER_CHECK = Duration.ofSeconds(1);

  /**
   * How users log in.
   *
   * @param tokens also hears of the logins of {@code node}, by a {@link TokenListener}
   * @param passwords hashes and compares passwords
   * @param certificates whether the common name of a client's certificate is a login
   */
  public record Logins(TokenProvider tokens, PasswordHasher passwords, boolean certificates) {}

  private EtcdServices() {}

  /**
   * The table of one member.
   *
   * @param version the version of etcd's API
   * @param txnOpsMax how many operations one list of a transaction may have
   * @param requestBytesMax the largest write, in bytes
   * @param limits the limits of the transport
   * @param metrics counts the calls
   */
  public static MethodTable of(
      Node node,
      Logins logins,
      HealthService health,
      String version,
      long txnOpsMax,
      long requestBytesMax,
      GrpcLimits limits,
      CallMetrics metrics) {
    Authenticator authenticator =
        new Authenticator(node.state()::auth, logins.tokens(), logins.certificates());
    MethodTable.Builder table = MethodTable.builder(metrics);
    new KvService(node, authenticator, txnOpsMax, requestBytesMax).addTo(table);
    new MaintenanceService(node, authenticator, version).addTo(table);
    new BackupService(node, authenticator).addTo(table);
    new ClusterService(node, node.state(), node.cluster().changes(), node.requests(), authenticator)
        .addTo(table);
    auth(node, logins, authenticator).addTo(table);
    RequireLeaderInterceptor leader = new RequireLeaderInterceptor(node);
    node.threads().scheduleRepeatedly(LEADER_CHECK, leader::check);
    WatchService watch =
        new WatchService(
            node.watches(),
            node.readAccess(),
            node,
            (context, keys) -> authenticator.access(context).read(keys),
            limits.requestBytesMax());
    table.bidiStream(WatchService.NAME, "Watch", leader.intercept(watch));
    QuotaGuard quota = new QuotaGuard(node.requests(), node.memberId(), node::hasRoomFor);
    LeaseService lease =
        new LeaseService(
            node.leases(),
            node.leasePort(),
            node,
            authenticator,
            () -> quota.check(QuotaCost.LEASE_BYTES),
            new SecureRandom()::nextLong);
    lease.addUnaryTo(table);
    table.bidiStream(LeaseService.NAME, "LeaseKeepAlive", leader.intercept(lease::keepAlive));
    health.addTo(table);
    MethodTable.Interceptor state = new MemberStateInterceptor(node.state(), node::isQuarantined);
    MethodTable methods =
        table
            .intercept(new AccessInterceptor(authenticator))
            .intercept(new CatchUpInterceptor(authenticator, node.requests(), node.state()))
            .intercept(state)
            .build();
    metrics.initialize();
    return methods.and(locksAndElections(new LocalCalls(methods), metrics).behind(state));
  }

  /** Services that make calls of others, with the token of their client. */
  private static MethodTable locksAndElections(LocalCalls calls, CallMetrics metrics) {
    MethodTable.Builder table = MethodTable.builder(metrics);
    new LockService(calls).addTo(table);
    new ElectionService(calls).addTo(table);
    return table.build();
  }

  /** Names the user whom a call acts for: empty if nobody has logged in. */
  public static Function<RequestContext, String> users(Node node, Logins logins) {
    Authenticator authenticator =
        new Authenticator(node.state()::auth, logins.tokens(), logins.certificates());
    return authenticator::name;
  }

  private static AuthService auth(Node node, Logins logins, Authenticator authenticator) {
    LoginHandler login =
        new LoginHandler(
            node.state()::auth, node.requests(), node, logins.passwords(), logins.tokens());
    return new AuthService(authenticator, node.requests(), node, logins.passwords(), login);
  }
}
