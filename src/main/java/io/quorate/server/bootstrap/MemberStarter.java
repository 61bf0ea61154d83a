package io.quorate.server.bootstrap;

import com.typesafe.config.Config;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.server.config.ServerConfig;
import java.util.concurrent.CompletionStage;

/**
 * Starts a member from its configuration. The process knows members only by this interface, so that
 * tests can use a fake.
 */
@FunctionalInterface
public interface MemberStarter {
  /**
   * The input of a start.
   *
   * @param config the configuration
   * @param startMode how it starts, with its identity if that is known
   * @param dataDir its locked data directory; the caller closes it after the member has stopped
   * @param stop completes when the member has to stop, possibly during the start
   * @param overrides settings that override the defaults of its actor systems
   * @param releasePorts runs before the member binds its client and metrics ports
   */
  record Request(
      ServerConfig config,
      StartMode startMode,
      DataDir dataDir,
      CompletionStage<?> stop,
      Config overrides,
      Runnable releasePorts) {
    /** A start whose ports nothing else uses. */
    public Request(
        ServerConfig config,
        StartMode startMode,
        DataDir dataDir,
        CompletionStage<?> stop,
        Config overrides) {
      this(config, startMode, dataDir, stop, overrides, () -> {});
    }
  }

  /**
   * Writes the identity to a new data directory (see {@link StartMode}), binds the ports and starts
   * the member. Returns before the member is ready.
   *
   * @throws StartException when a port is in use, the data cannot be opened, or a peer refuses the
   *     member; nothing is left running
   * @throws java.util.concurrent.CancellationException when {@code stop} completes during the
   *     start; nothing is left running
   */
  RunningMember start(Request request) throws StartException;
}
