package io.quorate.embedded;

import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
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

/**
 * One member of a {@link Quorate}. It can be stopped, killed and restarted, with the same ports and
 * data. All methods are thread-safe; those that block say so.
 */
public final class QuorateMember {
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

  QuorateMember(String name, URI endpoint, LaunchSettings launch) {
    this.name = name;
    this.endpoint = endpoint;
    this.launch = launch;
  }

  /** The member name. */
  public String name() {
    return name;
  }

  /** The client URL, such as {@code http://127.0.0.1:34567}, even if the member is stopped. */
  public URI endpoint() {
    return endpoint;
  }

  /** Whether the member was started and has neither been stopped nor failed since. */
  public synchronized boolean isRunning() {
    return running != null && failure().isEmpty();
  }

  /** Whether the member is the leader; during an election two members may report it. */
  public synchronized boolean isLeader() {
    return running != null && running.isLeader();
  }

  /** The error that stopped the member; empty while it runs, and after a stop or kill. */
  public synchronized Optional<Throwable> failure() {
    return running == null
        ? Optional.empty()
        : Optional.ofNullable(running.failed().toCompletableFuture().getNow(null));
  }

  /**
   * Starts the member, and blocks until it is ready, which requires a quorum. If it is already
   * running, only waits.
   *
   * @throws QuorateException if the member cannot start, or is not ready within the options'
   *     timeout; then it keeps running
   * @throws IllegalStateException if the cluster is closed
   */
  public void start() {
    await(startAsync(), launch.timeout());
  }

  /**
   * Starts the member, and blocks only while its data is opened. Use it to start several members
   * that need each other for a quorum.
   *
   * @return completes when the member is ready; fails if it stops first
   * @throws QuorateException if the member cannot start
   * @throws IllegalStateException if the cluster is closed
   */
  public synchronized CompletionStage<Void> startAsync() {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
    if (running == null || failure().isPresent()) {
      try {
        ServerConfig config = launch.config();
        start(config, DataDir.open(config.dataDir()));
      } catch (StartException e) {
        throw new QuorateException(String.valueOf(e.getMessage()), e);
      }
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
          .thenAccept(
              cause ->
                  answering.completeExceptionally(
                      new QuorateException(
                          "member " + name + " has stopped: " + cause.getMessage(), cause)));
    }
    return answering;
  }

  /**
   * Stops the member as SIGTERM does: it transfers its leadership and ends streams with a status.
   * Blocks until its ports are free. Has no effect if it is not running.
   *
   * @throws QuorateException if it has not stopped after {@value #END_SECONDS_MAX} seconds
   */
  public void stop() {
    await(end(EmbeddedMember::stop), Duration.ofSeconds(END_SECONDS_MAX));
  }

  /**
   * Kills the member. To others it looks like SIGKILL: it transfers no leadership, and its
   * connections just close. Acknowledged writes survive a restart. Blocks until its ports are free.
   * Has no effect if it is not running.
   *
   * @throws QuorateException if it has not stopped after {@value #END_SECONDS_MAX} seconds
   */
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

  @Override
  public String toString() {
    return name + " at " + endpoint;
  }
}
