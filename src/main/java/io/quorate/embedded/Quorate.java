package io.quorate.embedded;

import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.threads.Daemons;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
  /** How often a new cluster tries other ports because another process has taken its own. */
  static final int PORT_TRIES_MAX = 5;

  private final QuorateOptions options;
  private final ClusterDir dir;
  private final List<QuorateMember> members;
  private boolean closed;

  private Quorate(QuorateOptions options, ClusterDir dir, List<QuorateMember> members) {
    this.options = options;
    this.dir = dir;
    this.members = List.copyOf(members);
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
    return start(options, ClusterLayout::allocate);
  }

  /** Chooses the ports of a new cluster. */
  interface PortAllocator {
    ClusterLayout allocate(QuorateOptions options) throws IOException;
  }

  static Quorate start(QuorateOptions options, PortAllocator allocator) {
    try {
      ClusterDir dir = ClusterDir.of(options);
      boolean opened = false;
      try {
        Quorate cluster = open(options, dir, allocator);
        opened = true;
        return cluster.awaitReady();
      } finally {
        if (!opened) {
          dir.close();
        }
      }
    } catch (StartException e) {
      throw new QuorateException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new QuorateException("cannot create the cluster directory: " + e, e);
    }
  }

  /**
   * Runs {@link #start(QuorateOptions)} on its own thread. The future fails with a {@link
   * QuorateException}. If it is cancelled, the cluster is closed as soon as it has started.
   */
  public static CompletableFuture<Quorate> startAsync(QuorateOptions options) {
    CompletableFuture<Quorate> started = new CompletableFuture<>();
    var unused =
        Daemons.call("quorate-start", () -> start(options))
            .whenComplete(
                (cluster, failure) -> {
                  if (failure != null) {
                    started.completeExceptionally(failure);
                  } else if (!started.complete(cluster)) {
                    cluster.close();
                  }
                });
    return started;
  }

  private static Quorate open(QuorateOptions options, ClusterDir dir, PortAllocator allocator)
      throws IOException, StartException {
    boolean isNew = !ClusterLayout.existsIn(dir.path());
    for (int tries = 1; ; tries++) {
      ClusterLayout layout =
          isNew ? allocator.allocate(options) : ClusterLayout.read(dir.path(), options);
      List<QuorateMember> members = new ArrayList<>();
      try {
        startMembers(options, dir, layout, isNew, members);
        return new Quorate(options, dir, members);
      } catch (StartException | RuntimeException e) {
        stopAll(members, false);
        if (!isNew || tries == PORT_TRIES_MAX || !isPortTaken(e)) {
          throw e;
        }
        dir.removeMembers(ClusterLayout.names(options));
      }
    }
  }

  /** Starts the members of {@code layout}, and adds each to {@code members} first. */
  private static void startMembers(
      QuorateOptions options,
      ClusterDir dir,
      ClusterLayout layout,
      boolean isNew,
      List<QuorateMember> members)
      throws IOException, StartException {
    List<ServerConfig> configs = new ArrayList<>();
    List<DataDir> dataDirs = new ArrayList<>();
    String token = "--initial-cluster-token=" + UUID.randomUUID();
    try {
      for (ClusterLayout.MemberPorts ports : layout.members()) {
        QuorateMember.LaunchSettings launch =
            new QuorateMember.LaunchSettings(
                Stream.concat(Stream.of(token), options.flags().stream()).toList(),
                layout.flags(ports, dir.path()),
                Path.of("").toAbsolutePath(),
                !dir.isInMemory(),
                options.startTimeout());
        ServerConfig config = launch.config();
        configs.add(config);
        dataDirs.add(DataDir.open(config.dataDir()));
        members.add(new QuorateMember(ports.name(), URI.create(ports.clientUrl()), launch));
      }
      if (isNew && !dir.isInMemory()) {
        // Written while the data directories are locked, and before other members can know the
        // URLs.
        layout.write(dir.path());
      }
      List<PreparedMember> prepared = new ArrayList<>();
      for (int i = 0; i < configs.size(); i++) {
        prepared.add(new PreparedMember(members.get(i), configs.get(i), dataDirs.remove(0)));
      }
      startAll(prepared);
    } finally {
      dataDirs.forEach(DataDir::close);
    }
  }

  private record PreparedMember(QuorateMember member, ServerConfig config, DataDir dataDir) {}

  /** Starts all members at once, so that they find each other without retries. */
  private static void startAll(List<PreparedMember> prepared) throws StartException {
    List<CompletableFuture<Optional<StartException>>> starts =
        prepared.stream()
            .map(
                each ->
                    Daemons.call(
                        "quorate-start-" + each.member().name(),
                        () -> {
                          try {
                            each.member().start(each.config(), each.dataDir());
                            return Optional.<StartException>empty();
                          } catch (StartException e) {
                            return Optional.of(e);
                          }
                        }))
            .toList();
    List<StartException> refusals =
        starts.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
    if (!refusals.isEmpty()) {
      throw refusals.get(0);
    }
  }

  private static boolean isPortTaken(Throwable refusal) {
    Throwable cause = refusal;
    while (cause != null && !(cause instanceof BindException)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  /** Returns this cluster once all members are ready. */
  private Quorate awaitReady() {
    List<CompletableFuture<Void>> all =
        members.stream().map(each -> each.whenReady().toCompletableFuture()).toList();
    try {
      allOrFirstFailure(all).get(options.startTimeout().toNanos(), TimeUnit.NANOSECONDS);
      return this;
    } catch (ExecutionException e) {
      close();
      throw QuorateMember.failure(e.getCause());
    } catch (TimeoutException e) {
      String pending =
          members.stream()
              .filter(each -> !all.get(members.indexOf(each)).isDone())
              .map(QuorateMember::name)
              .collect(Collectors.joining(", "));
      close();
      throw new QuorateException(
          "members are not ready after " + options.startTimeout() + ": " + pending, e);
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new QuorateException("interrupted while waiting for the members", e);
    }
  }

  /** Completes when all futures do, and fails as soon as one fails. */
  private static CompletableFuture<Void> allOrFirstFailure(List<CompletableFuture<Void>> all) {
    CompletableFuture<Void> whole = CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    for (CompletableFuture<Void> one : all) {
      var unused =
          one.exceptionally(
              failure -> {
                whole.completeExceptionally(failure);
                return null;
              });
    }
    return whole;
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
   * Stops all members, and blocks until they have stopped, at most {@value
   * QuorateMember#END_SECONDS_MAX} seconds. Deletes data in memory. Only the first call has an
   * effect.
   */
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    try {
      // The data in memory is deleted anyway, so a graceful stop would only take time.
      stopAll(members, !dir.isInMemory());
    } finally {
      dir.close();
    }
  }

  private static void stopAll(List<QuorateMember> members, boolean isGraceful) {
    CompletableFuture<?>[] ends =
        members.stream()
            .map(each -> each.close(isGraceful))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new);
    try {
      // Not interruptible, since the folder must not be deleted before the members have ended.
      CompletableFuture.allOf(ends)
          .orTimeout(QuorateMember.END_SECONDS_MAX, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof TimeoutException
          ? new QuorateException(
              "members have not stopped after " + QuorateMember.END_SECONDS_MAX + " s", e)
          : QuorateMember.failure(e);
    }
  }

  @Override
  public String toString() {
    return members.toString();
  }
}
