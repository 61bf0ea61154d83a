package io.quorate.server;

import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.bootstrap.registry.RegistryBootstrap;
import io.quorate.server.config.ServerConfig;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** What a process does that finds its cluster in a registry, before it has an identity. */
final class TestFounder {
  private TestFounder() {}

  /** Joins in a thread of its own, until it has found all others or {@code stop} completes. */
  static CompletableFuture<DataDir.Owner> join(ServerConfig config, CompletionStage<Void> stop)
      throws Exception {
    StartMode.Founder founder;
    try (DataDir dataDir = DataDir.open(config.dataDir())) {
      founder = (StartMode.Founder) StartMode.of(config, dataDir);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new RegistryBootstrap(
                    founder.registry(), founder.self(), founder.peerUrls(), stop)
                .join();
          } catch (StartException e) {
            throw new CompletionException(e);
          }
        },
        task -> new Thread(task, "founder").start());
  }
}
