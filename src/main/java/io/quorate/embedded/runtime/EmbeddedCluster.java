package io.quorate.embedded.runtime;

import io.quorate.embedded.QuorateException;
import io.quorate.embedded.QuorateOptions;
import io.quorate.embedded.spi.RunningCluster;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.isolation.Isolation;
import io.quorate.platform.threads.Daemons;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.nio.file.Files;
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

/** Starts and stops the members of a cluster in this JVM. Thread-safe. */
public final class EmbeddedCluster implements RunningCluster {
  /** How often a new cluster tries other ports because another process has taken its own. */
  static final int PORT_TRIES_MAX = 5;

  private final QuorateOptions options;
  private final ClusterDir dir;
  private final Runnable releasePorts;
  private final List<RestartableMember> members;
  private boolean closed;

  private EmbeddedCluster(
      QuorateOptions options,
      ClusterDir dir,
      Runnable releasePorts,
      List<RestartableMember> members) {
    this.releasePorts = releasePorts;
    this.options = options;
    this.dir = dir;
    this.members = List.copyOf(members);
  }

  /** The entry point, which the API instantiates by name. */
  public static final class Entry implements Starter<QuorateOptions> {
    @Override
    public RunningCluster start(QuorateOptions options) {
      return Isolation.call(() -> EmbeddedCluster.start(options, ClusterLayout::allocate));
    }
  }

  /** Chooses the ports of a new cluster. */
  interface PortAllocator {
    ClusterLayout allocate(QuorateOptions options) throws IOException;
  }

  static EmbeddedCluster start(QuorateOptions options, PortAllocator allocator) {
    try {
      ClusterDir dir = ClusterDir.of(options);
      boolean opened = false;
      try {
        EmbeddedCluster cluster = open(options, dir, allocator);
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

  private static EmbeddedCluster open(
      QuorateOptions options, ClusterDir dir, PortAllocator allocator)
      throws IOException, StartException {
    boolean isNew = !ClusterLayout.existsIn(dir.path());
    // Another try deletes the members, so this start must have created them.
    boolean mayRetry =
        isNew
            && ClusterLayout.names(options).stream()
                .map(dir.path()::resolve)
                .allMatch(Files::notExists);
    for (int tries = 1; ; tries++) {
      ClusterLayout layout =
          isNew ? allocator.allocate(options) : ClusterLayout.read(dir.path(), options);
      // The ports of an existing folder may be reserved by a cluster that still uses it.
      Runnable releasePorts = isNew ? layout::release : () -> {};
      List<RestartableMember> members = new ArrayList<>();
      try {
        startMembers(options, dir, layout, isNew, members);
        return new EmbeddedCluster(options, dir, releasePorts, members);
      } catch (IOException | StartException | RuntimeException e) {
        releasePorts.run();
        stopAll(members, false);
        if (!mayRetry || tries == PORT_TRIES_MAX || !isPortTaken(e)) {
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
      List<RestartableMember> members)
      throws IOException, StartException {
    List<ServerConfig> configs = new ArrayList<>();
    List<DataDir> dataDirs = new ArrayList<>();
    String token = "--initial-cluster-token=" + UUID.randomUUID();
    try {
      for (ClusterLayout.MemberPorts ports : layout.members()) {
        RestartableMember.LaunchSettings launch =
            new RestartableMember.LaunchSettings(
                Stream.concat(Stream.of(token), options.flags().stream()).toList(),
                layout.flags(ports, dir.path()),
                Path.of("").toAbsolutePath(),
                !dir.isInMemory(),
                options.startTimeout());
        ServerConfig config = launch.config();
        configs.add(config);
        dataDirs.add(DataDir.open(config.dataDir()));
        members.add(new RestartableMember(ports.name(), URI.create(ports.clientUrl()), launch));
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

  private record PreparedMember(RestartableMember member, ServerConfig config, DataDir dataDir) {}

  /** Starts all members at once, so that they find each other without retries. */
  private static void startAll(List<PreparedMember> prepared) throws StartException {
    List<CompletableFuture<Optional<StartException>>> starts =
        prepared.stream()
            .map(each ->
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
  private EmbeddedCluster awaitReady() {
    List<CompletableFuture<Void>> all =
        members.stream().map(each -> each.whenReady().toCompletableFuture()).toList();
    try {
      allOrFirstFailure(all).get(options.startTimeout().toNanos(), TimeUnit.NANOSECONDS);
      return this;
    } catch (ExecutionException e) {
      close();
      throw RestartableMember.failure(e.getCause());
    } catch (TimeoutException e) {
      String pending =
          members.stream()
              .filter(each -> !all.get(members.indexOf(each)).isDone())
              .map(RestartableMember::name)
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
      var _ =
          one.exceptionally(failure -> {
            whole.completeExceptionally(failure);
            return null;
          });
    }
    return whole;
  }

  @Override
  public List<Member> members() {
    return List.copyOf(members);
  }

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
      releasePorts.run();
      dir.close();
    }
  }

  private static void stopAll(List<RestartableMember> members, boolean isGraceful) {
    CompletableFuture<?>[] ends =
        members.stream()
            .map(each -> each.close(isGraceful))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new);
    try {
      // Not interruptible, since the folder must not be deleted before the members have ended.
      CompletableFuture.allOf(ends)
          .orTimeout(RestartableMember.END_SECONDS_MAX, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof TimeoutException
          ? new QuorateException(
              "members have not stopped after " + RestartableMember.END_SECONDS_MAX + " s", e)
          : RestartableMember.failure(e);
    }
  }
}
