package io.quorate.server;

import com.typesafe.config.Config;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.GrpcServer;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.http.ClientConnections;
import io.quorate.net.http.HttpServer;
import io.quorate.net.sockets.ConnectionLimit;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.pekko.TemporarySystem;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsFlags;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;

/**
 * The client and metrics ports during a long start. They answer only probes: to all other clients
 * the member looks as if it were down, as a withdrawn one does. Not thread-safe; blocks.
 */
final class StartingPorts implements StartMonitor.Ports {
  private final ServerConfig config;
  private final TemporarySystem system;
  private final List<GrpcServer> servers = new ArrayList<>();

  StartingPorts(ServerConfig config, Config overrides) {
    this.config = config;
    this.system = MembersClient.temporarySystem(overrides);
  }

  @Override
  public void open(HttpRoutes routes) throws IOException, StartException {
    TlsContext tls = TlsFlags.openClients(config);
    ActorSystem actors = system.get();
    ClientConnections clients = new ClientConnections(HeapAccount.ofProcess());
    Duration sweep = ClientConnections.SWEEP;
    actors.scheduler().scheduleWithFixedDelay(sweep, sweep, clients::sweep, actors.dispatcher());
    bind(config.metrics().listen(), ConnectionLimit.METRICS, tls, routes, clients);
    bind(config.urls().listenClient(), ConnectionLimit.CLIENT, tls, routes, clients);
    bind(config.http().listen(), ConnectionLimit.CLIENT, tls, routes, clients);
  }

  private void bind(
      List<EtcdUrl> urls,
      ConnectionLimit limit,
      TlsContext tls,
      HttpRoutes routes,
      ClientConnections clients)
      throws IOException {
    GrpcLimits limits =
        GrpcLimits.defaults().withConnections(ClientPorts.policy(config.connections(), limit));
    for (HttpServer.Endpoint at : ClientPorts.endpoints(urls, tls)) {
      servers.add(GrpcServer.bindWithdrawn(system.get(), at, routes, limits, clients));
    }
  }

  @Override
  public void close() {
    // Closes the open connections, for which a stop would wait.
    servers.forEach(server -> server.setWithdrawn(true));
    servers.stream()
        .map(server -> server.stop(Duration.ZERO).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    system.close();
  }
}
