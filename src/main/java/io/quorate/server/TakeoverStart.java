package io.quorate.server;

import com.typesafe.config.Config;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.takeover.Takeover;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsFlags;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs a {@link Takeover} with the flags of a member, unless they would prevent its start. */
final class TakeoverStart {
  private TakeoverStart() {}

  static void run(ServerConfig config, Config overrides, CompletionStage<?> stop)
      throws StartException {
    Takeover.Settings settings =
        new Takeover.Settings(
            config.dataDir(),
            config.storage().walDir(),
            config.name(),
            config.bootstrap().forceNew(),
            config.bootstrap().expectsOthers(),
            new NodeSettings.Peers(NodeFlags.endpoints(config), TlsFlags.openPeers(config)),
            overrides);
    Takeover.run(settings, () -> check(config), stop);
  }

  private static void check(ServerConfig config) throws StartException, IOException {
    TlsFlags.openClients(config);
    CallContext calls = CallContext.of(config);
    calls.closeAudit().thenCompose(closed -> calls.tracing().close()).toCompletableFuture().join();
    for (List<EtcdUrl> urls :
        List.of(config.urls().listenClient(), config.http().listen(), config.metrics().listen())) {
      for (EtcdUrl url : urls) {
        if (url.address() instanceof InetSocketAddress tcp && !config.connections().reusePort()) {
          try (ServerSocketChannel trial = ServerSocketChannel.open()) {
            trial.bind(new InetSocketAddress(tcp.getHostString(), tcp.getPort()));
          } catch (IOException e) {
            throw new IOException("cannot listen at " + url + ": " + e.getMessage(), e);
          }
        }
      }
    }
  }
}
