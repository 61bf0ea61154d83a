package io.quorate.embedded.runtime;

import io.quorate.embedded.QuorateException;
import io.quorate.embedded.spi.RunningCluster;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.isolation.Isolation;
import io.quorate.server.EmbeddedMember;
import io.quorate.server.config.ServerConfig;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A member that keeps its ports and data across restarts. Thread-safe. */
final class RestartableMember implements RunningCluster.Member {
  /** The longest time to stop a member, in seconds; members need much less. */
  static final int END_SECONDS_MAX = 15;

  private final String name;
  private final URI endpoint;
  private final LaunchSettings launch;
  private @Nullable EmbeddedMember running;
  private boolean closed;

  /**
   * How the member is started.
   *
   * @param userFlags the flags of the user
   * @param memberFlags the flags with the identity of the member
   * @param workingDir the directory against which relative paths are resolved
   * @param durable whether writes are synced to disk
   * @param timeout how long a start may take
   */
  record LaunchSettings(
      List<String> userFlags,
      List<String> memberFlags,
      Path workingDir,
      boolean durable,
      Duration timeout) {
    ServerConfig config() throws StartException {
      return EmbeddedMember.config(userFlags, memberFlags, workingDir);
    }
  }

  RestartableMember(String name, URI endpoint, LaunchSettings launch) {
    this.name = name;
    this.endpoint = endpoint;
    this.launch = launch;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public URI endpoint() {
    return endpoint;
  }

  @Override
  public synchronized boolean isRunning() {
    return running != null && failure().isEmpty();
  }

  @Override
  public synchronized boolean isLeader() {
    return running != null && running.isLeader();
  }

  @Override
  public synchronized Optional<Throwable> failure() {
    return running == null
        ? Optional.empty()
        : Optional.ofNullable(running.failed().toCompletableFuture().getNow(null));
  }

  @Override
  public void start() {
    await(startAsync(), launch.timeout());
  }

  @Override
  public synchronized CompletionStage<Void> startAsync() {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
    return isRunning() ? whenReady() : Isolation.call(this::restart);
  }

  private CompletionStage<Void> restart() {
    try {
      ServerConfig config = launch.config();
      start(config, DataDir.open(config.dataDir()));
    } catch (StartException e) {
      throw new QuorateException(String.valueOf(e.getMessage()), e);
    }
    return whenReady();
  }

  /** Starts the member in {@code dataDir}, which is closed if the start fails. */
  synchronized void start(ServerConfig config, DataDir dataDir) throws StartException {
    running = EmbeddedMember.start(config, dataDir, launch.durable());
  }

  /** Completes when the member is ready; fails if it stops first. */
  synchronized CompletionStage<Void> whenReady() {
    CompletableFuture<Void> answering = new CompletableFuture<>();
    if (running != null) {
      running.ready().thenAccept(answering::complete);
      running
          .failed()
          .thenAccept(cause ->
              answering.completeExceptionally(
                  new QuorateException(
                      "member " + name + " has stopped: " + cause.getMessage(), cause)));
    }
    return answering;
  }

  @Override
  public void stop() {
    await(end(EmbeddedMember::stop), Duration.ofSeconds(END_SECONDS_MAX));
  }

  @Override
  public void kill() {
    await(end(EmbeddedMember::kill), Duration.ofSeconds(END_SECONDS_MAX));
  }

  private CompletionStage<Void> end(Function<EmbeddedMember, CompletionStage<Void>> how) {
    EmbeddedMember ending;
    synchronized (this) {
      ending = running;
    }
    if (ending == null) {
      return CompletableFuture.completedFuture(null);
    }
    return how.apply(ending).thenRun(() -> ended(ending));
  }

  private synchronized void ended(EmbeddedMember gone) {
    if (running == gone) {
      running = null;
    }
  }

  /** Stops the member permanently, gracefully or not. */
  CompletionStage<Void> close(boolean isGraceful) {
    synchronized (this) {
      closed = true;
    }
    return end(isGraceful ? EmbeddedMember::stop : EmbeddedMember::kill);
  }

  private void await(CompletionStage<Void> stage, Duration within) {
    try {
      stage.toCompletableFuture().get(within.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw failure(e.getCause());
    } catch (TimeoutException e) {
      throw new QuorateException("member " + name + " timed out after " + within, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QuorateException("interrupted while waiting for member " + name, e);
    }
  }

  static QuorateException failure(@Nullable Throwable cause) {
    if (cause instanceof QuorateException known) {
      return known;
    }
    return cause instanceof CompletionException wrapped
        ? failure(wrapped.getCause())
        : new QuorateException(String.valueOf(cause), cause);
  }
}
