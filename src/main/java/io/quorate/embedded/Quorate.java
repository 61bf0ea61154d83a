package io.quorate.embedded;

import io.quorate.embedded.spi.RunningCluster;
import io.quorate.platform.isolation.Isolation;
import io.quorate.platform.threads.Daemons;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster of one or three members in this JVM, on free loopback ports. Any etcd client can use it
 * at {@link #endpoints}.
 *
 * <p>Several clusters can run at once. They do not interfere with the program: they log to SLF4J
 * under {@code io.quorate} without configuring it, handle no signals, never exit the JVM, and use
 * daemon threads. After {@link #close} no thread, port, file or shutdown hook is left.
 *
 * <p>All methods are thread-safe. {@link #start(QuorateOptions)} and {@link #close} block.
 */
public final class Quorate implements AutoCloseable {
  private static final String STARTER = "io.quorate.embedded.runtime.EmbeddedCluster$Entry";

  private final QuorateOptions options;
  private final RunningCluster cluster;
  private final List<QuorateMember> members;

  private Quorate(QuorateOptions options, RunningCluster cluster) {
    this.options = options;
    this.cluster = cluster;
    this.members = cluster.members().stream().map(QuorateMember::new).toList();
  }

  /** Starts one member in memory; see {@link #start(QuorateOptions)}. */
  public static Quorate start() {
    return start(QuorateOptions.defaults());
  }

  /**
   * Starts a cluster, and blocks until all members are ready.
   *
   * @throws QuorateException if a flag or the directory is rejected, or a member is not ready
   *     within {@link QuorateOptions#startTimeout}; no member keeps running
   */
  public static Quorate start(QuorateOptions options) {
    @SuppressWarnings("unchecked")
    RunningCluster.Starter<QuorateOptions> starter =
        Isolation.newInstance(RunningCluster.Starter.class, STARTER);
    return new Quorate(options, starter.start(options));
  }

  /**
   * Runs {@link #start(QuorateOptions)} on its own thread. The future fails with a {@link
   * QuorateException}. If it is cancelled, the cluster is closed as soon as it has started.
   */
  public static CompletableFuture<Quorate> startAsync(QuorateOptions options) {
    CompletableFuture<Quorate> started = new CompletableFuture<>();
    var _ =
        Daemons.call("quorate-start", () -> start(options))
            .whenComplete((cluster, failure) -> {
              if (failure != null) {
                started.completeExceptionally(failure);
              } else if (!started.complete(cluster)) {
                cluster.close();
              }
            });
    return started;
  }

  /** The options that the cluster was started with. */
  public QuorateOptions options() {
    return options;
  }

  /** The client URLs, one for each member, even if it is stopped. */
  public List<URI> endpoints() {
    return members.stream().map(QuorateMember::endpoint).toList();
  }

  /** The members, in the order of their endpoints. */
  public List<QuorateMember> members() {
    return members;
  }

  /** The only member, or the first one. */
  public QuorateMember member() {
    return members.get(0);
  }

  /** The current leader; empty during an election. */
  public Optional<QuorateMember> leader() {
    return members.stream().filter(QuorateMember::isLeader).findFirst();
  }

  /**
   * Stops all members, and blocks until they have stopped, at most 15 seconds. Deletes data in
   * memory. Only the first call has an effect.
   */
  @Override
  public void close() {
    cluster.close();
  }

  @Override
  public String toString() {
    return members.toString();
  }
}
