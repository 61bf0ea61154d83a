package io.quorate.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.discovery.DiscoverySettings;
import io.quorate.net.discovery.StatefulSetApi;
import io.quorate.net.grpc.CallMetrics;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.GrpcServer;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.PlainHttp;
import io.quorate.net.grpc.SlowCallLog;
import io.quorate.net.http.HttpServer;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.Node;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.fleet.Fleet;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.server.admission.AdmissionControl;
import io.quorate.server.api.EtcdServices;
import io.quorate.server.api.HealthService;
import io.quorate.server.bootstrap.BootstrapResult;
import io.quorate.server.bootstrap.ClusterJoin;
import io.quorate.server.bootstrap.ForcedStart;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.bootstrap.kubernetes.PodBootstrap;
import io.quorate.server.bootstrap.kubernetes.PodLifecycle;
import io.quorate.server.bootstrap.registry.RegistryBootstrap;
import io.quorate.server.config.AdmissionSettings;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.EtcdUrl;
import io.quorate.server.config.HttpSettings;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.StatefulSetPods;
import io.quorate.server.config.TlsFlags;
import io.quorate.server.datadir.DataDir;
import io.quorate.server.datadir.MemberIdentity;
import io.quorate.server.gateway.JsonGateway;
import io.quorate.server.ops.http.EtcdHttp;
import io.quorate.server.ops.http.PeerHttp;
import io.quorate.storage.lmdb.NativeLibraries;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** A member with its servers: a {@link Node}, and the gRPC and HTTP servers in front of it. */
public final class MemberServer implements RunningMember {
  /** How long running calls may go on after a stop begins. */
  private static final Duration STOP_GRACE = Duration.ofMillis(500);

  /** How often the health service learns whether the member can serve. */
  private static final Duration HEALTH_INTERVAL = Duration.ofMillis(100);

  private final Node node;
  private final CallContext callContext;
  private final Fleet fleet;
  private final Optional<PodLifecycle> pod;
  private final HealthService health = new HealthService();
  private final List<GrpcServer> servers = new ArrayList<>();
  private final List<GrpcServer> httpServers = new ArrayList<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final AtomicBoolean stopping = new AtomicBoolean();

  private MemberServer(
      Node node, CallContext callContext, Fleet fleet, Optional<PodLifecycle> pod) {
    this.node = node;
    this.callContext = callContext;
    this.fleet = fleet;
    this.pod = pod;
  }

  /**
   * Starts a member; see {@link MemberStarter#start}.
   *
   * @param overrides settings that override those of its actor system
   */
  static MemberServer start(MemberStarter.Request request, Config overrides)
      throws ConfigException {
    NativeLibraries.loadAhead(request.config().dataDir());
    TlsContext tls = TlsFlags.openPeers(request.config());
    TlsContext clients = TlsFlags.openClients(request.config());
    Optional<StatefulSetApi> api = request.config().bootstrap().pods().map(MemberServer::api);
    BootstrappedMember bootstrapped = bootstrap(request, api, tls);
    ClusterMember self = self(request.config(), bootstrapped.identity());
    CallContext callContext = CallContext.of(request.config());
    Node node = openNode(request, tls, bootstrapped, self, callContext, overrides);
    Fleet fleet =
        new Fleet(
            new NodeFleetFacts(node, self.name()),
            NodeFleetFacts.listenSettings(request.config().urls(), tls));
    Optional<PodLifecycle> pod =
        request
            .config()
            .bootstrap()
            .pods()
            .map(
                set ->
                    new PodLifecycle(
                        set, api.orElseThrow(), node.state(), node.threads(), node.cluster(), tls));
    MemberServer member = new MemberServer(node, callContext, fleet, pod);
    try {
      member.bind(request.config(), clients);
    } catch (IOException | IllegalArgumentException e) {
      node.stop()
          .thenCompose(stopped -> callContext.tracing().close())
          .toCompletableFuture()
          .join();
      throw ConfigException.start("cannot listen for clients: " + e.getMessage(), e);
    }
    member.publish(self);
    pod.ifPresent(PodLifecycle::start);
    return member;
  }

  /**
   * The member after its bootstrap.
   *
   * @param identity the member
   * @param members the members of the cluster that it forms or joins
   * @param joins whether it joins an existing cluster
   */
  private record BootstrappedMember(
      MemberIdentity identity, List<ClusterMember> members, boolean joins) {}

  /** Finds out the identity of the member, and writes it to the data directory if that is new. */
  private static BootstrappedMember bootstrap(
      MemberStarter.Request request, Optional<StatefulSetApi> api, TlsContext tls)
      throws ConfigException {
    boolean replaceLost = request.config().consensus().replaceLostMember();
    if (request.startMode() instanceof StartMode.ExistingCluster join) {
      return initializeJoined(request, ClusterJoin.join(join, replaceLost, tls, request.stop()));
    }
    DataDir.Owner owner;
    if (request.startMode() instanceof StartMode.StatefulSetPod pod) {
      BootstrapResult result =
          new PodBootstrap(pod, api.orElseThrow(), tls, request.stop()).bootstrap();
      if (result instanceof ClusterJoin.JoinedMember joined) {
        return initializeJoined(request, joined);
      }
      owner = ((BootstrapResult.NewClusterMember) result).owner();
      request.dataDir().initialize(owner);
    } else if (!(request.startMode() instanceof StartMode.Restart)) {
      owner = newOwner(request);
      Optional<ClusterJoin.JoinedMember> replaced =
          ClusterJoin.replaceIfBootstrapped(owner, replaceLost, tls);
      if (replaced.isPresent()) {
        return initializeJoined(request, replaced.get());
      }
      request.dataDir().initialize(owner);
    } else {
      owner = ((StartMode.Restart) request.startMode()).owner();
      if (forcesNew(request)) {
        ForcedStart.prepare(request, owner);
      }
    }
    List<ClusterMember> initial =
        owner.initialMembers().stream().map(MemberIdentity.InitialMember::toMember).toList();
    boolean isInitial = initial.stream().anyMatch(m -> m.id() == owner.identity().memberId());
    return new BootstrappedMember(owner.identity(), initial, !isInitial);
  }

  /** The identity of a member of a new cluster. */
  private static DataDir.Owner newOwner(MemberStarter.Request request) throws ConfigException {
    if (request.startMode() instanceof StartMode.Founder founder) {
      return new RegistryBootstrap(
              founder.registry(), founder.self(), founder.peerUrls(), request.stop())
          .join();
    }
    return ((StartMode.NewCluster) request.startMode()).owner();
  }

  private static boolean forcesNew(MemberStarter.Request request) {
    return request.startMode() instanceof StartMode.Restart restart && restart.forceNew();
  }

  private static StatefulSetApi api(StatefulSetPods pods) {
    return new StatefulSetApi(DiscoverySettings.load(), System.getenv(), pods.name());
  }

  private static BootstrappedMember initializeJoined(
      MemberStarter.Request request, ClusterJoin.JoinedMember joined) throws ConfigException {
    // If it restarts before the leader has sent it any state, it finds its peers here.
    request.dataDir().initialize(new DataDir.Owner(joined.identity(), joined.others()));
    return new BootstrappedMember(joined.identity(), joined.members(), true);
  }

  private static Node openNode(
      MemberStarter.Request request,
      TlsContext tls,
      BootstrappedMember bootstrapped,
      ClusterMember self,
      CallContext callContext,
      Config overrides)
      throws ConfigException {
    ServerConfig config = request.config();
    try {
      return Node.start(
          new NodeSettings(
              new NodeSettings.Cluster(
                  bootstrapped.identity().clusterId(),
                  bootstrapped.members(),
                  bootstrapped.joins(),
                  forcesNew(request)),
              self,
              request.dataDir().journal(config.storage().walDir()),
              request.dataDir().store(),
              timing(config),
              space(config),
              new NodeSettings.Peers(
                  endpoints(config),
                  tls,
                  config.consensus().preVote(),
                  config.consensus().strictReconfigCheck(),
                  config.consensus().initialElectionTickAdvance(),
                  config.bootstrap().learnersMax(),
                  joinPolicy(config))),
          callContext.listeners(request.dataDir()),
          raftLogSettings(config, overrides));
    } catch (IOException | RuntimeException e) {
      callContext.tracing().close().toCompletableFuture().join();
      throw ConfigException.start("cannot open the data: " + e.getMessage(), e);
    }
  }

  /** Adds what the flags say about the Raft log. */
  static Config raftLogSettings(ServerConfig config, Config overrides) {
    return config.storage().syncsLog()
        ? overrides
        : ConfigFactory.parseMap(Map.of("quorate.journal.sync", false)).withFallback(overrides);
  }

  private static NodeSettings.JoinPolicy joinPolicy(ServerConfig config) {
    Optional<StatefulSetPods> pods = config.bootstrap().pods();
    boolean replaceLost = config.consensus().replaceLostMember();
    return new NodeSettings.JoinPolicy(
        // The replacement of a lost voter becomes a voter, and so does each new pod.
        config.consensus().autoPromote() || replaceLost || pods.isPresent(),
        replaceLost,
        urls -> pods.isPresent() && pods.get().ordinalOf(urls).isPresent());
  }

  private static List<PeerTransport.Endpoint> endpoints(ServerConfig config) {
    boolean reusePort = config.clients().connections().reusePort();
    return config.urls().listenPeer().stream()
        .map(url -> new PeerTransport.Endpoint(url.address(), url.isTls(), reusePort))
        .toList();
  }

  static NodeSettings.Timing timing(ServerConfig config) {
    return new NodeSettings.Timing(
        config.consensus().heartbeat(),
        config.consensus().electionTicks(),
        config.clients().watchProgressNotifyInterval(),
        config.storage().slowApply(),
        config.storage().downgradeCheck());
  }

  static NodeSettings.Space space(ServerConfig config) {
    AutoCompaction.Mode mode =
        switch (config.compaction().mode()) {
          case PERIODIC -> AutoCompaction.Mode.PERIODIC;
          case REVISION -> AutoCompaction.Mode.REVISION;
        };
    return new NodeSettings.Space(
        quota(config),
        NodeSettings.Space.FREE_BYTES_MIN,
        new AutoCompaction.Policy(mode, config.compaction().retention()),
        pace(config.compaction()));
  }

  private static NodeSettings.CompactionPace pace(ServerConfig.Compaction compaction) {
    NodeSettings.CompactionPace preset = NodeSettings.CompactionPace.DEFAULT;
    return new NodeSettings.CompactionPace(
        compaction.rowsMax() == 0 ? preset.rowsMax() : compaction.rowsMax(),
        compaction.pause().isZero() ? preset.pause() : compaction.pause());
  }

  private static long quota(ServerConfig config) {
    long quota = config.clients().quotaBackendBytes();
    return quota == 0 ? ServerConfig.Clients.QUOTA_DEFAULT_BYTES : quota;
  }

  private static ClusterMember self(ServerConfig config, MemberIdentity identity) {
    return new ClusterMember(
        identity.memberId(),
        config.name(),
        EtcdUrl.texts(config.urls().advertisePeer()),
        EtcdUrl.texts(config.urls().advertiseClient()),
        false);
  }

  private void bind(ServerConfig config, TlsContext tls) throws IOException {
    ActorSystem system = Adapter.toClassic(node.threads().system());
    int requestBytesMax = (int) Math.min(Integer.MAX_VALUE, config.clients().maxRequestBytes());
    GrpcLimits limits =
        GrpcLimits.ofMaxRequestBytes(requestBytesMax)
            .withConnections(ListenOptions.policy(config.clients().connections()));
    CallMetrics calls = new CallMetrics(config.clients().metrics().extensive());
    Optional<AdmissionControl> admission =
        config.clients().connections().admission().budgets().map(this::startAdmissionControl);
    MethodTable table = methods(config, requestBytesMax, limits, calls, admission);
    List<MetricsSource> sources =
        new ArrayList<>(List.of(calls, new FeatureMetrics(config.clients().metrics().features())));
    admission.ifPresent(sources::add);
    HttpSettings settings = config.clients().connections().http();
    EtcdHttp http =
        new EtcdHttp(
            node,
            fleet::view,
            sources,
            new EtcdHttp.Versions(Version.ETCD, Version.QUORATE),
            settings.profiled());
    node.cluster().serveHttp(new PlainHttp(system, new PeerHttp(node, Version.ETCD))::accept);
    MethodTable none = MethodTable.builder().build();
    HttpRoutes all = settings.json() ? http.withGateway(new JsonGateway(table, limits)) : http;
    HttpRoutes routes = ListenOptions.guarded(all, settings);
    HttpRoutes routesOnGrpcPort = settings.listen().isEmpty() ? routes : HttpRoutes.NONE;
    for (HttpServer.Endpoint at : ListenOptions.endpoints(config.urls().listenClient(), tls)) {
      servers.add(GrpcServer.bind(system, at, table, routesOnGrpcPort, limits));
    }
    for (HttpServer.Endpoint at : ListenOptions.endpoints(settings.listen(), tls)) {
      httpServers.add(GrpcServer.bind(system, at, none, routes, limits));
    }
    List<EtcdUrl> metrics = config.clients().metrics().listen();
    for (HttpServer.Endpoint at : ListenOptions.endpoints(metrics, tls)) {
      httpServers.add(GrpcServer.bind(system, at, none, http.metricsRoutes(), limits));
    }
  }

  private AdmissionControl startAdmissionControl(AdmissionSettings.Budgets budgets) {
    AdmissionControl admission = new AdmissionControl(budgets, node.threads());
    node.threads().scheduleRepeatedly(AdmissionControl.SWEEP, admission::sweep);
    return admission;
  }

  /** The methods of gRPC, behind everything that accompanies or delays a call. */
  private MethodTable methods(
      ServerConfig config,
      int requestBytesMax,
      GrpcLimits limits,
      CallMetrics calls,
      Optional<AdmissionControl> admission) {
    MethodTable services =
        EtcdServices.of(
            node,
            callContext.logins(),
            health,
            Version.ETCD,
            config.clients().maxTxnOps(),
            requestBytesMax,
            limits,
            calls);
    MethodTable admitted =
        admission
            .map(each -> each.interceptor(EtcdServices.users(node, callContext.logins())))
            .map(services::behind)
            .orElse(services);
    return callContext
        .tracing()
        .intercept(admitted.behind(new SlowCallLog(config.clients().connections().slowRequest())));
  }

  /** Proposes the member's name and client URLs; the member is ready once they are applied. */
  private void publish(ClusterMember self) {
    Publication.publish(node.requests(), node.state(), self)
        .whenComplete(
            (confirmed, failure) -> {
              if (failure == null) {
                scheduleHealthUpdates();
                ready.complete(null);
                fleet.start();
              } else if (!stopping.get()) {
                publish(self);
              }
            });
  }

  /** Keeps the health service up to date from now on. */
  private void scheduleHealthUpdates() {
    health.setServing(node.isServing());
    node.threads()
        .scheduleRepeatedly(
            HEALTH_INTERVAL, () -> health.setServing(!stopping.get() && node.isServing()));
  }

  @Override
  public CompletionStage<Void> ready() {
    return ready;
  }

  @Override
  public CompletionStage<Throwable> failed() {
    return pod.isEmpty()
        ? node.failed()
        : node.failed().applyToEither(pod.get().failed(), cause -> cause);
  }

  @Override
  public List<SocketAddress> clientAddresses() {
    return servers.stream().map(GrpcServer::address).toList();
  }

  @Override
  public CompletionStage<Void> leave() {
    return pod.isEmpty() ? RunningMember.super.leave() : pod.get().leave();
  }

  @Override
  public CompletionStage<Void> stop() {
    if (!stopping.compareAndSet(false, true)) {
      return node.threads().system().getWhenTerminated().thenAccept(done -> {});
    }
    health.setServing(false);
    List<CompletableFuture<Void>> stops = new ArrayList<>();
    // The port of the fleet must be free for the next member in this process. Nothing else of the
    // fleet delays a stop.
    stops.add(
        fleet
            .stop()
            .toCompletableFuture()
            .completeOnTimeout(null, STOP_GRACE.toMillis(), TimeUnit.MILLISECONDS));
    // Leadership is transferred while running calls use their grace period.
    stops.add(
        node.cluster().transferLeadership().thenAccept(transferee -> {}).toCompletableFuture());
    for (GrpcServer server : servers) {
      stops.add(server.stop(STOP_GRACE).toCompletableFuture());
    }
    for (GrpcServer server : httpServers) {
      stops.add(server.stop(STOP_GRACE).toCompletableFuture());
    }
    return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
        .handle((done, failure) -> null)
        .thenCompose(done -> node.stop())
        .thenCompose(
            done ->
                callContext
                    .tracing()
                    .close()
                    .toCompletableFuture()
                    .completeOnTimeout(null, STOP_GRACE.toMillis(), TimeUnit.MILLISECONDS));
  }

  /**
   * Stops as if the process had been killed, as far as that is possible inside a process:
   * leadership is not transferred, streams end without a status, and connections close. Completes
   * when all resources are released. Only the first call of this method or {@link #stop} has an
   * effect.
   */
  CompletionStage<Void> kill() {
    if (!stopping.compareAndSet(false, true)) {
      return node.threads().system().getWhenTerminated().thenAccept(done -> {});
    }
    CompletionStage<Void> killed = node.kill().thenRun(callContext.tracing()::close);
    return fleet.stop().handle((done, failure) -> null).thenCompose(done -> killed);
  }

  /** Whether this member is the leader; the answer may be slightly out of date. */
  boolean isLeader() {
    return node.state().isLeader();
  }
}
