package io.quorate.server;

import static java.util.stream.Collectors.toList;

import io.quorate.base.EtcdError;
import io.quorate.base.Redirects;
import io.quorate.net.grpc.CallMetrics;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.GrpcServer;
import io.quorate.net.grpc.HttpAccess;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.PlainHttp;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.http.ClientConnections;
import io.quorate.net.http.ConnectionPolicy;
import io.quorate.net.http.HttpServer;
import io.quorate.net.sockets.ConnectionLimit;
import io.quorate.net.tls.Handshakes;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.Availability;
import io.quorate.node.Node;
import io.quorate.node.fleet.Fleet;
import io.quorate.node.watch.WatchActor;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.InternalErrors;
import io.quorate.server.admission.AdmissionControl;
import io.quorate.server.api.EtcdServices;
import io.quorate.server.api.HealthService;
import io.quorate.server.api.RedirectInterceptor;
import io.quorate.server.bootstrap.RunningMember.PlainPort;
import io.quorate.server.config.AdmissionSettings;
import io.quorate.server.config.HttpSettings;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.gateway.JsonGateway;
import io.quorate.server.gateway.WebGateway;
import io.quorate.server.ops.http.EtcdHttp;
import io.quorate.server.ops.http.PeerHttp;
import io.quorate.server.ops.http.PendingChecks;
import io.quorate.server.ops.traffic.Traffic;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** The ports at which a member serves gRPC, HTTP and metrics, and the services behind them. */
final class ClientPorts {
  private final Node node;
  private final CallContext callContext;
  private final Fleet fleet;
  private final HealthService health;
  private final ClientConnections clients;
  private final HeapBreaker breaker;
  private final List<GrpcServer> servers = new ArrayList<>();
  private final List<GrpcServer> httpServers = new ArrayList<>();
  private final List<PlainPort> plainPorts = new ArrayList<>();
  private final RedirectInterceptor redirects;
  private final PendingChecks checks = new PendingChecks();
  private final CompletableFuture<Void> firstRead = new CompletableFuture<>();

  ClientPorts(Node node, CallContext callContext, Fleet fleet, HealthService health) {
    this.node = node;
    this.callContext = callContext;
    this.fleet = fleet;
    this.health = health;
    this.clients = new ClientConnections(node.heap());
    this.breaker = HeapBreaker.ofProcess(clients);
    this.redirects =
        new RedirectInterceptor(
            node.availability()::state, node, node.state()::hasCaughtUp, node.threads()::schedule);
  }

  /** Sends away the clients that another member would serve better. */
  void checkAvailability() {
    node.availability().check();
    endStartUnlessBehind();
    if (node.availability().state() != Availability.State.SERVING) {
      allServers().forEach(server -> server.endStreams(redirects::refusalOfStream));
    }
  }

  /**
   * As with etcd, clients are not answered before the member has caught up, so they keep using its
   * peers. If it cannot catch up, and no peer serves, they are admitted to learn the reason.
   */
  private void endStartUnlessBehind() {
    Availability.State state = node.availability().state();
    if (firstRead.isDone()
        && state != Availability.State.LAGGING
        && state != Availability.State.WITHDRAWN) {
      servers.forEach(GrpcServer::endStart);
    }
  }

  private void setWithdrawn(List<GrpcServer> ofApi, boolean isWithdrawn) {
    if (isWithdrawn) {
      // A quiet watch would otherwise resume after its last event, which may be compacted.
      node.watches().tell(new WatchActor.NotifyProgress());
      checks.refuse(Redirects.WITHDRAWN);
    } else {
      checks.resume();
    }
    Runnable change = () -> ofApi.forEach(server -> server.setWithdrawn(isWithdrawn));
    node.watches().tell(new WatchActor.Fence(change));
  }

  private Stream<GrpcServer> allServers() {
    return Stream.concat(servers.stream(), httpServers.stream());
  }

  /** Starts the circuit breaker on the heap. */
  void guardHeap() {
    breaker.start();
  }

  /** The addresses that serve gRPC. */
  List<SocketAddress> addresses() {
    return servers.stream().map(GrpcServer::address).toList();
  }

  /** The ports that serve clients without TLS. */
  List<PlainPort> plainPorts() {
    return List.copyOf(plainPorts);
  }

  private void notePlain(HttpServer.Endpoint at, GrpcServer server, String traffic) {
    if (at.isPlain()) {
      plainPorts.add(new PlainPort(server.address(), traffic));
    }
  }

  /** Closes all ports; running calls may continue for {@code grace}. */
  CompletableFuture<Void> stop(Duration grace) {
    checks.refuse(EtcdError.STOPPED.text());
    return CompletableFuture.allOf(
        allServers()
            .map(server -> server.stop(grace).toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  /** Binds all ports. After a failure the caller stops the node, which releases them. */
  void bind(ServerConfig config, TlsContext tls, TlsContext peerTls) throws IOException {
    ActorSystem system = Adapter.toClassic(node.threads().system());
    GrpcLimits limits =
        GrpcLimits.ofMaxRequestBytes(config.requests().bytesMax())
            .withConnections(policy(config.connections(), ConnectionLimit.CLIENT));
    CallMetrics calls = new CallMetrics(config.metrics().extensive());
    Optional<AdmissionControl> admission = config.admission().map(this::startAdmissionControl);
    MethodTable table = methods(config, limits, calls, admission);
    List<MetricsSource> sources =
        new ArrayList<>(
            List.of(
                calls,
                new FeatureMetrics(config.metrics().features(), config.bootstrap().forceNew())));
    sources.add(new CertificateMetrics(tls, peerTls));
    sources.add(ConnectionLimit::writeTo);
    sources.add(Handshakes.CLIENT::writeTo);
    sources.add(ClientPorts::writeInternalErrors);
    sources.add(breaker);
    accountForHeap();
    admission.ifPresent(sources::add);
    callContext.audit().ifPresent(sources::add);
    HttpSettings settings = config.http();
    EtcdHttp http =
        new EtcdHttp(
            node,
            fleet::view,
            sources,
            new EtcdHttp.Versions(Version.ETCD, Version.QUORATE),
            settings.profiled(),
            checks);
    node.cluster()
        .serveHttp(
            new PlainHttp(clients, new PeerHttp(node.state(), node.requests(), Version.ETCD))
                ::accept);
    MethodTable none = MethodTable.builder().build();
    HttpRoutes all =
        settings.json() ? http.withGateway(new WebGateway(new JsonGateway(table, limits))) : http;
    HttpRoutes routes = all.withAccess(new HttpAccess(settings.origins(), settings.hosts()));
    HttpRoutes routesOnGrpcPort = settings.listen().isEmpty() ? routes : HttpRoutes.NONE;
    for (HttpServer.Endpoint at : endpoints(config.urls().listenClient(), tls)) {
      servers.add(GrpcServer.bindStarting(system, at, table, routesOnGrpcPort, limits, clients));
      notePlain(at, servers.getLast(), settings.listen().isEmpty() ? "grpc+http" : "grpc");
    }
    for (HttpServer.Endpoint at : endpoints(settings.listen(), tls)) {
      httpServers.add(GrpcServer.bind(system, at, none, routes, limits, clients));
      notePlain(at, httpServers.getLast(), "http");
    }
    List<GrpcServer> ofApi = allServers().toList();
    node.availability().onWithdrawal(isWithdrawn -> setWithdrawn(ofApi, isWithdrawn));
    GrpcLimits ofMetrics =
        limits.withConnections(policy(config.connections(), ConnectionLimit.METRICS));
    List<EtcdUrl> metrics = config.metrics().listen();
    for (HttpServer.Endpoint at : endpoints(metrics, tls)) {
      httpServers.add(GrpcServer.bind(system, at, none, http.metricsRoutes(), ofMetrics, clients));
    }
    node.requests()
        .readIndex()
        .whenComplete((confirmed, failure) -> {
          firstRead.complete(null);
          endStartUnlessBehind();
        });
  }

  private static void writeInternalErrors(MetricsText page) {
    page.counter(
        "quorate_internal_errors_total",
        "Calls and connections that an internal error has ended.",
        InternalErrors.OF_PROCESS.count());
  }

  private void accountForHeap() {
    node.heap().track(HeapUse.TOKENS, callContext.logins().tokens()::heapBytes);
    callContext.audit().ifPresent(log -> node.heap().track(HeapUse.AUDIT, log::heapBytes));
    node.threads().scheduleRepeatedly(ClientConnections.SWEEP, clients::sweep);
  }

  private AdmissionControl startAdmissionControl(AdmissionSettings budgets) {
    AdmissionControl admission = new AdmissionControl(budgets, node.threads());
    node.threads().scheduleRepeatedly(AdmissionControl.SWEEP, admission::sweep);
    return admission;
  }

  /** The methods of gRPC, behind everything that accompanies or delays a call. */
  private MethodTable methods(
      ServerConfig config,
      GrpcLimits limits,
      CallMetrics calls,
      Optional<AdmissionControl> admission) {
    Function<RequestContext, String> users = EtcdServices.users(node, callContext.logins());
    Traffic traffic = new Traffic(config.requests().slow(), users);
    MethodTable services =
        EtcdServices.of(
            node,
            callContext.logins(),
            health,
            Version.ETCD,
            config.requests().txnOpsMax(),
            config.requests().bytesMax(),
            limits,
            calls,
            traffic::top);
    MethodTable admitted =
        admission
            .map(each -> each.interceptor(users))
            .map(services::behind)
            .orElse(services)
            .behind(redirects);
    MethodTable audited =
        callContext
            .audit()
            .map(log -> admitted.behind(log.interceptor(users, config.requests().txnOpsMax())))
            .orElse(admitted);
    return callContext
        .tracing()
        .intercept(audited.behind(EtcdServices.decodedRequests()).behind(traffic));
  }

  /**
   * Where to listen for clients at {@code urls}. As in etcd, URLs with and without TLS may share an
   * address.
   */
  static List<HttpServer.Endpoint> endpoints(List<EtcdUrl> urls, TlsContext tls) {
    return urls.stream()
        .collect(Collectors.groupingBy(EtcdUrl::address, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(same ->
            new HttpServer.Endpoint(
                same.getKey(),
                same.getValue().stream().anyMatch(EtcdUrl::isTls)
                    ? Optional.of(tls::serverEngine)
                    : Optional.empty(),
                !same.getValue().stream().allMatch(EtcdUrl::isTls)))
        .toList();
  }

  /** The policy of the client ports. */
  static ConnectionPolicy policy(ServerConfig.Connections settings, ConnectionLimit limit) {
    return new ConnectionPolicy(
        settings.streamsMax(),
        ConnectionPolicy.FIRST_REQUEST,
        settings.pings(),
        settings.reusePort(),
        limit);
  }
}
