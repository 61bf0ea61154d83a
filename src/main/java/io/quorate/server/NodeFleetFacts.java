package io.quorate.server;

import io.quorate.base.Url;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.Node;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.fleet.Fleet;
import io.quorate.node.fleet.FleetFacts;
import io.quorate.node.fleet.FleetMemberStatus;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.threads.RecentRequests;
import io.quorate.server.config.ServerConfig;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Gives a {@link Fleet} the state of its {@link Node}. Thread-safe. */
record NodeFleetFacts(Node node, String name, BooleanSupplier pressure) implements FleetFacts {
  NodeFleetFacts(Node node, String name) {
    this(node, name, RecentRequests.needProcessors(node::requestCount));
  }

  /**
   * Where the fleet listens: at the host of the first peer URL, since etcd has no flag for a fleet.
   * A Unix domain socket has no host, and so no fleet.
   */
  static Fleet.ListenSettings listenSettings(ServerConfig.Urls urls, TlsContext tls) {
    EtcdUrl listen = urls.listenPeer().get(0);
    EtcdUrl advertised = urls.advertisePeer().get(0);
    if (urls.fleetPort() == NO_PORT || listen.isUnix() || advertised.isUnix()) {
      return Fleet.ListenSettings.DISABLED;
    }
    String host = listen.host().isEmpty() ? "0.0.0.0" : listen.host();
    return new Fleet.ListenSettings(
        Url.bracketed(host),
        urls.fleetPort(),
        listen.isTls() ? Optional.of(tls) : Optional.empty());
  }

  @Override
  public long clusterId() {
    return node.clusterId();
  }

  @Override
  public long memberId() {
    return node.memberId();
  }

  @Override
  public List<ClusterMember> members() {
    return node.state().summary().members();
  }

  @Override
  public List<Long> removed() {
    return node.state().summary().removed();
  }

  @Override
  public long leader() {
    return node.state().status().leader();
  }

  @Override
  public boolean isConnected(long member) {
    return node.cluster().isReachable(member);
  }

  @Override
  public boolean isBusy() {
    return pressure.getAsBoolean();
  }

  @Override
  public FleetMemberStatus status() {
    RaftStatus raft = node.state().status();
    StateSummary published = node.state().summary();
    Runtime runtime = Runtime.getRuntime();
    return new FleetMemberStatus(
        name,
        Version.QUORATE,
        new FleetMemberStatus.Raft(
            raft.term(), raft.leader(), node.state().isLearner(), published.appliedIndex()),
        new FleetMemberStatus.Store(
            node.revision(), node.maintenance().fileBytes(), published.countedBytes()),
        new FleetMemberStatus.Health(
            node.readiness().isServing(),
            node.readiness().isQuarantined(),
            published.alarms().stream().map(alarm -> alarm.type().name()).toList()),
        new FleetMemberStatus.Load(
            runtime.totalMemory() - runtime.freeMemory(),
            TimeUnit.MILLISECONDS.toSeconds(ManagementFactory.getRuntimeMXBean().getUptime())));
  }

  @Override
  public void announce(int port) {
    node.cluster().announceFleet(port);
  }

  @Override
  public CompletionStage<Integer> portOf(long member) {
    return node.cluster().fleetPortOf(member);
  }
}
