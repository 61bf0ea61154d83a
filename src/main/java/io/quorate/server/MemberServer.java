package io.quorate.server;

import com.typesafe.config.ConfigException;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.discovery.DiscoverySettings;
import io.quorate.net.discovery.StatefulSetApi;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.Availability;
import io.quorate.node.Node;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.fleet.Fleet;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.pekko.ApplicationConf;
import io.quorate.platform.pekko.PekkoVersions;
import io.quorate.platform.time.Clock;
import io.quorate.server.api.HealthService;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import io.quorate.server.bootstrap.kubernetes.PodLifecycle;
import io.quorate.server.config.StatefulSetPods;
import io.quorate.server.config.TlsFlags;
import io.quorate.storage.lmdb.NativeLibraries;
import java.io.IOException;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** The lifecycle of a member: it starts and stops a {@link Node} and its {@link ClientPorts}. */
public final class MemberServer implements RunningMember {
  /** How long running calls may go on after a stop begins. Writes wait for the next leader. */
  private static final Duration STOP_GRACE = Duration.ofSeconds(2);

  /** How long a stop waits for the fleet, and for the export of traces. */
  private static final long CLOSE_MILLIS_MAX = 500;

  /** How long a member that is not ready runs without the circuit breaker on its heap. */
  private static final Duration UNGUARDED_MAX = Duration.ofSeconds(5);

  private static final Logger LOG = FieldLogger.of(MemberServer.class);

  private final Node node;
  private final CallContext callContext;
  private final Fleet fleet;
  private final Optional<PodLifecycle> pod;
  private final HealthService health = new HealthService();
  private final ClientPorts ports;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private volatile boolean isPublished;
  private volatile long appliedAtCheck;

  private MemberServer(
      Node node, CallContext callContext, Fleet fleet, Optional<PodLifecycle> pod) {
    this.node = node;
    this.callContext = callContext;
    this.fleet = fleet;
    this.pod = pod;
    this.ports = new ClientPorts(node, callContext, fleet, health);
  }

  /** Starts a member; see {@link MemberStarter#start}. */
  static MemberServer start(MemberStarter.Request request) throws StartException {
    NativeLibraries.loadAhead(request.config().dataDir());
    TlsContext tls = TlsFlags.openPeers(request.config());
    TlsContext clients = TlsFlags.openClients(request.config());
    Optional<StatefulSetApi> api = request.config().bootstrap().pods().map(MemberServer::api);
    BootstrappedMember bootstrapped = BootstrappedMember.of(request, api, tls);
    ClusterMember self = NodeFlags.self(request.config(), bootstrapped.identity());
    CallContext callContext = CallContext.of(request.config());
    Node node = openNode(request, bootstrapped, tls, callContext);
    Fleet fleet =
        new Fleet(
            new NodeFleetFacts(node, self.name()),
            NodeFleetFacts.listenSettings(request.config().urls(), tls),
            request.overrides());
    Optional<PodLifecycle> pod =
        request
            .config()
            .bootstrap()
            .pods()
            .map(set ->
                new PodLifecycle(
                    set, api.orElseThrow(), node.state(), node.threads(), node.cluster(), tls));
    MemberServer member = new MemberServer(node, callContext, fleet, pod);
    request.releasePorts().run();
    try {
      member.ports.bind(request.config(), clients, tls);
    } catch (IOException | IllegalArgumentException e) {
      node.stop()
          .thenCompose(stopped -> callContext.closeAudit())
          .thenCompose(stopped -> callContext.tracing().close())
          .toCompletableFuture()
          .join();
      throw new StartException("cannot listen for clients: " + e.getMessage(), e);
    }
    node.threads().scheduleRepeatedly(Availability.INTERVAL, member::checkHealth);
    new Publication(
            node.requests(),
            node.state(),
            self,
            node.threads()::schedule,
            member.stopping::get,
            () -> Incarnation.draw(new SecureRandom()))
        .start()
        .thenRun(() -> endForcing(request.dataDir()))
        .thenRun(member::becomeReady);
    pod.ifPresent(lifecycle -> lifecycle.start(node.threads()));
    return member;
  }

  /** Like {@link #start}, for a member that has the heap to itself. */
  static MemberServer startInOwnProcess(MemberStarter.Request request) throws StartException {
    MemberServer member = start(request);
    // The management classes would delay the start.
    var _ =
        member
            .ready
            .copy()
            .completeOnTimeout(null, UNGUARDED_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(member.ports::guardHeap);
    return member;
  }

  private static StatefulSetApi api(StatefulSetPods pods) {
    return new StatefulSetApi(DiscoverySettings.load(), System.getenv(), pods.name());
  }

  private static Node openNode(
      MemberStarter.Request request,
      BootstrappedMember bootstrapped,
      TlsContext tls,
      CallContext callContext)
      throws StartException {
    try {
      // Uses the time in which another thread still loads the store's native libraries.
      var _ = ApplicationConf.libraryDefaults();
      request.dataDir().checkRestore();
      NodeSettings settings = NodeFlags.settings(request, bootstrapped, tls);
      // Opening the store writes, too: it rolls back an unfinished entry, for example.
      DiskSpace space = settings.newDiskSpace(Clock.SYSTEM);
      request.stop().thenRun(space::stopWaiting);
      return space.whenRoom(() ->
          Node.start(
              Host.PROCESS,
              settings,
              callContext.listeners(request.dataDir()),
              NodeFlags.raftLogSettings(request.config(), request.overrides())));
    } catch (IOException | RuntimeException e) {
      callContext.closeAudit().toCompletableFuture().join();
      callContext.tracing().close().toCompletableFuture().join();
      if (request.stop().toCompletableFuture().isDone()) {
        throw new CancellationException();
      }
      throw new StartException(describe(e), e);
    }
  }

  private static String describe(Exception failure) {
    if (failure instanceof ConfigException invalid) {
      return ApplicationConf.describe(invalid);
    }
    return PekkoVersions.describe(failure)
        .orElse("cannot open the data directory: " + failure.getMessage());
  }

  /** The entry that removes the other members is applied by now, so no later start needs it. */
  private static void endForcing(DataDir dataDir) {
    try {
      dataDir.clearForceNew();
    } catch (IOException e) {
      LOG.atError()
          .addKeyValue("error", FileErrors.reason(e))
          .log("cannot delete member/force-new; the next start removes all other members");
    }
  }

  private void becomeReady() {
    isPublished = true;
    updateHealthService();
    ready.complete(null);
    fleet.start();
  }

  private void checkHealth() {
    if (!stopping.get()) {
      ports.checkAvailability();
    }
    if (isPublished) {
      updateHealthService();
    } else if (node.state().status().applied() != appliedAtCheck) {
      // It replays its log, or catches up.
      appliedAtCheck = node.state().status().applied();
      node.threads().progress().advance();
    }
  }

  private void updateHealthService() {
    boolean isWithdrawn = node.availability().state() == Availability.State.WITHDRAWN;
    health.setServing(!stopping.get() && node.readiness().isServing() && !isWithdrawn);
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
    return ports.addresses();
  }

  @Override
  public List<PlainPort> plainPorts() {
    return ports.plainPorts();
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
            .completeOnTimeout(null, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS));
    // Leadership is transferred while running calls use their grace period.
    stops.add(
        node.cluster().transferLeadership().thenAccept(transferee -> {}).toCompletableFuture());
    stops.add(ports.stop(STOP_GRACE));
    return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
        .handle((done, failure) -> null)
        .thenCompose(done -> node.stop())
        .thenCompose(done -> callContext.closeAudit())
        .thenCompose(done ->
            callContext
                .tracing()
                .close()
                .toCompletableFuture()
                .completeOnTimeout(null, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS));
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
    CompletionStage<Void> killed =
        node.kill()
            .thenCompose(done -> callContext.closeAudit())
            .thenRun(callContext.tracing()::close);
    return fleet.stop().handle((done, failure) -> null).thenCompose(done -> killed);
  }

  /** Whether this member is the leader; the answer may be slightly out of date. */
  boolean isLeader() {
    return node.state().isLeader();
  }
}
