package io.quorate.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.platform.pekko.PekkoVersions;
import io.quorate.platform.threads.Daemons;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.CommandLine;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigResolver;
import io.quorate.server.config.FlagNotice;
import io.quorate.server.config.FormerSettings;
import io.quorate.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A member in the JVM of another program. It is the member that {@link Serve} runs, but it
 * configures no log, handles no signal, reads no environment variable and never exits the JVM. It
 * restarts by itself if its store is damaged, as in a process of its own. Thread-safe.
 */
public final class EmbeddedMember {
  /** Flags that the program sets by other means, or that concern only a process. */
  private static final List<Flag> REFUSED_FLAGS =
      List.of(
          Flag.NAME,
          Flag.DATA_DIR,
          Flag.WAL_DIR,
          Flag.MEMORY_MLOCK,
          Flag.LISTEN_CLIENT_URLS,
          Flag.ADVERTISE_CLIENT_URLS,
          Flag.LISTEN_PEER_URLS,
          Flag.INITIAL_ADVERTISE_PEER_URLS,
          Flag.INITIAL_CLUSTER,
          Flag.INITIAL_CLUSTER_STATE,
          Flag.DISCOVERY_ENDPOINTS,
          Flag.DISCOVERY_SRV,
          Flag.DISCOVERY_METHOD,
          Flag.STATEFUL_SET,
          Flag.FLEET_PORT,
          Flag.LOG_LEVEL,
          Flag.LOG_FORMAT,
          Flag.LOG_OUTPUTS,
          Flag.ENABLE_LOG_ROTATION,
          Flag.CONFIG_FILE,
          Flag.DRY_RUN,
          Flag.VERSION);

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
  private MemberStarter.Request request;
  private MemberServer member;
  private @Nullable CompletableFuture<Void> end;

  private EmbeddedMember(MemberStarter.Request request) throws StartException {
    this.request = request;
    this.member = MemberServer.start(request);
  }

  /**
   * The configuration of a member.
   *
   * @param given flags as on the command line of {@code quorate serve}
   * @param own flags of the caller, which override {@code given}; {@code given} must not contain
   *     flags that concern more than one member
   * @param workingDir the directory that relative paths start from
   * @throws StartException with the message that a process would exit with
   */
  public static ServerConfig config(List<String> given, List<String> own, Path workingDir)
      throws StartException {
    CommandLine line = CommandLine.parse(given);
    if (line.isHelp()) {
      throw ConfigException.verify("--help is not supported by an embedded member");
    }
    for (Flag flag : REFUSED_FLAGS) {
      if (line.values().isSet(flag)) {
        throw ConfigException.verify("--" + flag.key() + " is not supported by an embedded member");
      }
    }
    List<String> all = new ArrayList<>(given);
    all.addAll(own);
    FlagValues values = CommandLine.parse(all).values();
    FormerSettings.translate(values).forEach(FlagNotice::log);
    ServerConfig config = new ConfigResolver(values, false, workingDir).resolve();
    if (!DataDirLayout.isInitialized(config.dataDir())) {
      config.checkInitialCluster();
    }
    return config;
  }

  /**
   * Starts a member, and returns before it is ready. Blocks until its data is open and its ports
   * are bound.
   *
   * @param dataDir the directory of {@code config}; the member closes it when it has stopped, or
   *     could not start
   * @param durable whether acknowledged writes must survive a crash of the machine; if not, the log
   *     is not synced
   * @throws StartException when a port is in use, with a {@link java.net.BindException} among its
   *     causes, or the data cannot be opened; nothing is left running
   */
  public static EmbeddedMember start(ServerConfig config, DataDir dataDir, boolean durable)
      throws StartException {
    boolean started = false;
    try {
      CollectorCheck.check();
      EmbeddedMember embedded =
          new EmbeddedMember(
              new MemberStarter.Request(
                  config,
                  StartMode.of(config, dataDir),
                  dataDir,
                  new CompletableFuture<>(),
                  overrides(durable)));
      embedded.observe();
      started = true;
      return embedded;
    } finally {
      if (!started) {
        dataDir.close();
      }
    }
  }

  /**
   * Ignores system properties and application.conf, which configure the program's own systems,
   * except for the one property that concerns the shared class path.
   */
  private static Config overrides(boolean durable) {
    return ConfigFactory.parseMap(Map.of("quorate.journal.sync", durable))
        .withFallback(PekkoVersions.overrides())
        .withFallback(
            ConfigFactory.parseResources(
                EmbeddedMember.class.getClassLoader(), "quorate-embedded.conf"));
  }

  private synchronized void observe() {
    MemberServer followed = member;
    followed.ready().thenAccept(ready::complete);
    followed
        .failed()
        .thenAccept(cause -> {
          // This is a thread of the member, which must not wait for its own end.
          Daemons.start("quorate-restart", () -> restart(followed, cause));
        });
  }

  private void restart(MemberServer gone, Throwable cause) {
    gone.kill().toCompletableFuture().join();
    synchronized (this) {
      if (end != null) {
        return;
      }
      try {
        request = Serve.restartRequest(request, cause);
        member = MemberServer.start(request);
        observe();
        return;
      } catch (StartException | RuntimeException e) {
        end = CompletableFuture.completedFuture(null);
        request.dataDir().close();
        failed.complete(e);
      }
    }
  }

  /** Completes as {@link RunningMember#ready} does. */
  public CompletionStage<Void> ready() {
    return ready;
  }

  /** Completes with the reason when the member has failed and cannot restart. */
  public CompletionStage<Throwable> failed() {
    return failed;
  }

  /** Whether this member is the leader; the answer may be slightly out of date. */
  public synchronized boolean isLeader() {
    return end == null && member.isLeader();
  }

  /**
   * Stops the member: it transfers leadership and ends streams with a status. Completes when ports,
   * threads and the data directory are released. Only the first call of this method or {@link
   * #kill} has an effect.
   */
  public CompletionStage<Void> stop() {
    return end(MemberServer::stop);
  }

  /**
   * Stops the member as a crash would: without a leadership transfer or a status for streams.
   * Otherwise like {@link #stop}. Acknowledged writes are on disk already.
   */
  public CompletionStage<Void> kill() {
    return end(MemberServer::kill);
  }

  private synchronized CompletionStage<Void> end(
      Function<MemberServer, CompletionStage<Void>> how) {
    if (end == null) {
      end = how.apply(member).thenRun(request.dataDir()::close).toCompletableFuture();
    }
    return end;
  }
}
