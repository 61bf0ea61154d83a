package io.quorate.server.api;

import io.quorate.net.grpc.CallMetrics;
import io.quorate.net.grpc.DecodedRequests;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.net.grpc.pekko.Reflection;
import io.quorate.node.Node;
import io.quorate.node.lease.LeasePort;
import io.quorate.proto.etcd.Auth;
import io.quorate.proto.etcd.Cluster;
import io.quorate.proto.etcd.Election;
import io.quorate.proto.etcd.KV;
import io.quorate.proto.etcd.Lease;
import io.quorate.proto.etcd.Lock;
import io.quorate.proto.etcd.Maintenance;
import io.quorate.proto.etcd.Watch;
import io.quorate.proto.health.Health;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.own.Backup;
import io.quorate.proto.own.Inspect;
import io.quorate.proto.own.TopResponse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.common.HeapGuard;
import io.quorate.server.api.common.QuotaGuard;
import io.quorate.server.api.concurrency.ElectionService;
import io.quorate.server.api.concurrency.LockService;
import io.quorate.server.api.kv.InspectService;
import io.quorate.server.api.kv.KvService;
import io.quorate.server.api.watch.WatchService;
import io.quorate.server.login.PasswordHasher;
import io.quorate.server.login.TokenProvider;
import io.quorate.server.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.grpc.ServiceDescription;

/** The method table of the client port, with all services. */
public final class EtcdServices {
  /** How often streams with {@code hasleader} are checked. */
  private static final Duration LEADER_CHECK = Duration.ofSeconds(1);

  /** What reflection lists. */
  private static final List<ServiceDescription> DESCRIPTIONS =
      List.of(
          KV.description,
          Watch.description,
          Lease.description,
          Cluster.description,
          Maintenance.description,
          Auth.description,
          Lock.description,
          Election.description,
          Backup.description,
          Inspect.description,
          Health.description);

  /**
   * How users log in.
   *
   * @param tokens also hears of the logins of {@code node}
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
   * @param top reports the recent calls, for a limit that is 0 for the default
   */
  public static MethodTable of(
      Node node,
      Logins logins,
      HealthService health,
      String version,
      long txnOpsMax,
      long requestBytesMax,
      GrpcLimits limits,
      CallMetrics metrics,
      IntFunction<TopResponse.Builder> top) {
    Authenticator authenticator =
        new Authenticator(node.state()::auth, logins.tokens(), logins.certificates());
    ClassicActorSystemProvider system = node.threads().system();
    MethodTable.Builder table = MethodTable.builder(metrics);
    KvService.Shared kv = new KvService.Shared(node, authenticator, txnOpsMax, requestBytesMax);
    KvService.addTo(table, kv);

    watch(node, authenticator, limits).addTo(table);
    Login login =
        new Login(node.state()::auth, node.requests(), logins.passwords(), logins.tokens());
    CallQueue scans = new CallQueue(node.threads());
    Stream.of(
            lease(node, authenticator, kv.quota()),
            ClusterService.of(node, authenticator),
            MaintenanceService.of(node, authenticator, version, scans),
            AuthService.of(node, authenticator, login),
            health.service())
        .forEach(service -> service.addTo(table, system));
    // The metrics list the same methods as etcd's, and the others once they are called.
    metrics.initialize();
    BackupService.of(node, authenticator, scans).addTo(table, system);
    InspectService.of(kv, top).addTo(table, system);
    RequireLeaderInterceptor leader = new RequireLeaderInterceptor(node);
    node.threads().scheduleRepeatedly(LEADER_CHECK, leader::check);
    MethodTable.Interceptor state =
        new MemberStateInterceptor(
            node.state(), node.readiness()::isQuarantined, node.readiness()::isReadReplica);
    MethodTable.Interceptor access = new AccessInterceptor(authenticator);
    MethodTable methods =
        table
            .intercept(leader)
            .intercept(access)
            .intercept(new CatchUpInterceptor(authenticator, node.requests(), node.state()))
            .intercept(state)
            .build();

    // Locks and elections call the other services, with the token of their client.
    LocalCalls calls = new LocalCalls(methods);
    node.readAccess().readerPool().execute(() -> loadHandlers(calls));
    MethodTable.Builder more = MethodTable.builder(metrics);
    LockService.of(calls, node.availability()).addTo(more, system);
    ElectionService.of(calls, node.availability()).addTo(more, system);
    new Reflection(DESCRIPTIONS, system).addTo(more);
    return methods.and(more.intercept(access).intercept(state).build());
  }

  /** An interceptor for all services, to be put before any that decodes requests. */
  public static MethodTable.Interceptor decodedRequests() {
    return new DecodedRequests(DESCRIPTIONS.stream().map(ServiceDescription::descriptor).toList());
  }

  /** Loads the classes of Pekko gRPC, for which the first client would otherwise wait. */
  private static void loadHandlers(LocalCalls calls) {
    String path = Rpc.HEALTH_CHECK.path;
    calls.call(
        RequestContext.of(path, Map.of()),
        path,
        HealthCheckRequest.getDefaultInstance(),
        HealthCheckResponse.parser());
  }

  private static WatchService watch(Node node, Authenticator authenticator, GrpcLimits limits) {
    return new WatchService(
        node.watches(),
        node.readAccess(),
        node,
        (context, keys) -> authenticator.access(context).read(keys),
        limits.requestBytesMax(),
        node.threads()::schedule);
  }

  private static GrpcService<Lease> lease(
      Node node, Authenticator authenticator, QuotaGuard quota) {
    LeasePort port = node.leasePort();
    return LeaseService.of(
        new LeaseService.Shared(
            node.leases(),
            port,
            node,
            authenticator,
            quota,
            new LeaseIds(node.memberId(), node.threads().clock().unixMillis()),
            new CallQueue(node.threads()),
            new CallQueue(node.threads())),
        HeapGuard.leases(
            node.heap(), node.clusterHeap()::leasesBytesMax, port::count, port::awaitApplied));
  }

  /** Names the user whom a call acts for: empty if nobody has logged in. */
  public static Function<RequestContext, String> users(Node node, Logins logins) {
    Authenticator authenticator =
        new Authenticator(node.state()::auth, logins.tokens(), logins.certificates());
    return authenticator::name;
  }
}
