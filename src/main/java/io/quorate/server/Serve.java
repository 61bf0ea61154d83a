package io.quorate.server;

import com.typesafe.config.Config;
import io.quorate.core.raft.DivergedLogException;
import io.quorate.flags.Flag;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.node.integrity.RebuildException;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.takeover.DryRun;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.Progress;
import io.quorate.platform.log.ProgressBar;
import io.quorate.platform.pekko.ApplicationConf;
import io.quorate.platform.threads.Daemons;
import io.quorate.server.Signals.Signal;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import io.quorate.server.bootstrap.SoundMajority;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigException.Kind;
import io.quorate.server.config.ConfigResolver;
import io.quorate.server.config.GivenFlags;
import io.quorate.server.config.Secrets;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.ops.log.LogFormatter;
import io.quorate.server.ops.log.LogOutputs;
import io.quorate.storage.journal.CorruptJournalException;
import io.quorate.storage.journal.LogMismatchException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The command {@code quorate serve}: it starts a member as its arguments say, and stops it on a
 * signal. It gets its environment and streams as arguments, so that tests can run it in their own
 * process.
 */
public final class Serve {
  /** The longest that the process waits for the member to stop. */
  static final long STOP_MILLIS_MAX = 1_200;

  /** The same before a restart, which needs the directory and the ports. */
  private static final long RESTART_STOP_MILLIS_MAX = 10_000;

  /** The log gets at least this long to write its last lines. */
  private static final long LOG_MILLIS_MIN = 300;

  private static final long END_MILLIS_MAX = STOP_MILLIS_MAX + LOG_MILLIS_MIN;

  private static final Logger LOG = FieldLogger.of(Serve.class);

  private final MemberStarter starter;
  private final ProcessContext context;
  private final ServiceManager serviceManager;

  /** Follows the present start of the member; null at other times. */
  private @Nullable StartMonitor monitor;

  /**
   * The environment of the process.
   *
   * @param env environment variables
   * @param workingDir the directory that relative paths start from
   * @param out standard output
   * @param err standard error, which also receives the log by default
   * @param stop completes with the signal that ends the process
   */
  record ProcessContext(
      Map<String, String> env,
      Path workingDir,
      PrintStream out,
      PrintStream err,
      CompletionStage<Signal> stop) {}

  /**
   * How the process ends.
   *
   * @param exitCode the exit code, unless a signal ended the process
   * @param signal the signal that ended it, if any
   */
  record ExitStatus(int exitCode, Optional<Signal> signal) {
    static ExitStatus exit(int code) {
      return new ExitStatus(code, Optional.empty());
    }
  }

  /** A command that starts its members with {@code starter}. */
  Serve(MemberStarter starter, ProcessContext context) {
    this.starter = starter;
    this.context = context;
    this.serviceManager = new ServiceManager(context.env());
  }

  /** Starts members that serve clients; tests pass fakes. */
  static MemberStarter memberServer() {
    return MemberServer::startInOwnProcess;
  }

  /**
   * Runs until a signal, a failure or an invalid configuration ends it. Everything has stopped when
   * it returns.
   */
  ExitStatus run(List<String> args) {
    LogFormatHolder format = new LogFormatHolder();
    try {
      return serve(args, format);
    } catch (StartException e) {
      return refuse(e, format);
    } catch (com.typesafe.config.ConfigException e) {
      return refuse(new StartException(ApplicationConf.describe(e)), format);
    }
  }

  private ExitStatus serve(List<String> args, LogFormatHolder format) throws StartException {
    GivenFlags given = GivenFlags.read(args, context.env(), context.workingDir());
    if (given.isHelp()) {
      context.out().print(Flag.usage());
      return ExitStatus.exit(0);
    }
    if (given.isVersion()) {
      context.out().print(Version.text());
      return ExitStatus.exit(0);
    }
    if (given.isDryRun()) {
      return dryRun(given);
    }
    given.throwFirstProblem();
    ConfigResolver resolver = given.resolver();
    ServerConfig.Logging logging = resolver.logging();
    format.value = logging.format();
    Logs.configure(
        logging, new LogOutputs.Destinations(context.out(), context.err(), context.workingDir()));
    given.log();
    LOG.atInfo().addKeyValue("args", Secrets.hide(args)).log("running");
    CollectorCheck.check();
    Config application = ApplicationConf.load();
    ServerConfig config = resolver.resolve();
    Config overrides = NodeFlags.withLocalAddress(config, application);
    if (config.storage().locksMemory()) {
      MemoryLock.lock();
    }
    Progress progress = new Progress();
    beginStart(progress, config, overrides);
    try {
      return progress.call(() -> serve(config, overrides));
    } finally {
      endStart();
    }
  }

  private void beginStart(Progress progress, ServerConfig config, Config overrides) {
    monitor =
        new StartMonitor(
            progress, new StartingPorts(config, overrides), serviceManager::extendTimeout);
    monitor.start();
  }

  private void releasePorts() {
    Objects.requireNonNull(monitor).releasePorts();
  }

  private void endStart() {
    if (monitor != null) {
      monitor.close();
      monitor = null;
    }
  }

  private ExitStatus serve(ServerConfig config, Config overrides) throws StartException {
    CompletableFuture<Signal> stop = context.stop().toCompletableFuture();
    if (!DataDir.awaitUsable(config.dataDir(), stop::isDone)) {
      return stopped(Optional.empty(), stop.join());
    }
    if (TakeoverDir.isDue(config.dataDir())) {
      try {
        TakeoverStart.run(config, overrides, context.stop());
      } catch (CancellationException cancelled) {
        return stopped(Optional.empty(), stop.join());
      }
    }
    if (!DataDirLayout.isInitialized(config.dataDir())) {
      config.checkInitialCluster();
    }

    try (DataDir dataDir = DataDir.open(config.dataDir())) {
      StartMode mode = StartMode.of(config, dataDir);
      logStart(config, mode);
      return serve(
          new MemberStarter.Request(
              config, mode, dataDir, context.stop(), overrides, this::releasePorts));
    } finally {
      LOG.debug("ended");
    }
  }

  /** A signal ends it at once, since there is nothing to clean up. */
  private ExitStatus dryRun(GivenFlags given) {
    Config overrides = ApplicationConf.load();
    ProgressBar bar = ProgressBar.inLines(context.err()::println, "checking the takeover");
    CompletableFuture<DryRun> run =
        Daemons.call(
            "quorate-dry-run",
            () -> bar.progress().call(() -> TakeoverStart.dryRun(given, context, overrides)));
    Object end = CompletableFuture.anyOf(run, context.stop().toCompletableFuture()).join();
    bar.end();
    if (end instanceof Signal) {
      return ExitStatus.exit(1);
    }
    run.join().report().forEach(context.out()::println);
    return ExitStatus.exit(run.join().isReady() ? 0 : 1);
  }

  private static void logStart(ServerConfig config, StartMode mode) {
    LoggingEventBuilder line =
        LOG.atInfo()
            .addKeyValue("quorate-version", Version.QUORATE)
            .addKeyValue("etcd-version", Version.ETCD)
            .addKeyValue("java-version", Runtime.version().toString())
            .addKeyValue("name", config.name());
    Optional<MemberIdentity> identity = mode.identity();
    if (identity.isPresent()) {
      line =
          line.addKeyValue("member-id", MemberIdentity.hex(identity.get().memberId()))
              .addKeyValue("cluster-id", MemberIdentity.hex(identity.get().clusterId()));
    }
    line.addKeyValue("member-initialized", mode instanceof StartMode.Restart)
        .addKeyValue("data-dir", config.dataDir())
        .addKeyValue("listen-peer-urls", config.urls().listenPeer())
        .addKeyValue("initial-advertise-peer-urls", config.urls().advertisePeer())
        .addKeyValue("listen-client-urls", config.urls().listenClient())
        .addKeyValue("advertise-client-urls", config.urls().advertiseClient())
        .log("starting a member");
  }

  /** Serves, and restarts the member after a failure from which its peers can repair it. */
  private ExitStatus serve(MemberStarter.Request first) throws StartException {
    MemberStarter.Request request = first;
    while (true) {
      RunningMember member;
      try {
        member = starter.start(request);
      } catch (CancellationException cancelled) {
        return stopped(Optional.empty(), context.stop().toCompletableFuture().join());
      }
      Object cause = awaitEnd(member);
      if (cause instanceof Signal signal) {
        return stopped(Optional.of(member), signal);
      }
      if (cause instanceof MemberGoneException gone) {
        // Images wait for this line and then stop the process, which must still be there.
        LOG.atWarn().addKeyValue("error", gone.getMessage()).log("server error");
      }
      stop(member, RESTART_STOP_MILLIS_MAX);
      beginStart(Progress.current(), request.config(), request.overrides());
      request = restartRequest(request, (Throwable) cause);
    }
  }

  /** Waits for the end of {@code member}; returns a {@link Signal} or the failure. */
  private Object awaitEnd(RunningMember member) {
    CompletableFuture<Object> end = new CompletableFuture<>();
    context.stop().thenAccept(end::complete);
    member.failed().thenAccept(end::complete);
    member.ready().thenRun(() -> logReady(member));
    CompletableFuture.anyOf(member.ready().toCompletableFuture(), end).join();
    endStart();
    if (!end.isDone()) {
      serviceManager.ready();
    }
    return end.join();
  }

  /** Test harnesses wait for one of these lines of etcd. */
  private static void logReady(RunningMember member) {
    LOG.atInfo()
        .addKeyValue(
            "client-addresses", member.clientAddresses().stream().map(Serve::text).toList())
        .log("ready to serve client requests");
    LOG.atInfo()
        .addKeyValue("service", "")
        .addKeyValue("status", "SERVING")
        .log("grpc service status changed");
    for (RunningMember.PlainPort port : member.plainPorts()) {
      LOG.atInfo()
          .addKeyValue("traffic", port.traffic())
          .addKeyValue("address", text(port.address()))
          .log("serving client traffic insecurely; this is strongly discouraged!");
    }
  }

  private ExitStatus stopped(Optional<RunningMember> member, Signal signal) {
    LOG.atInfo().addKeyValue("signal", signal.text()).log("received signal; shutting down");
    serviceManager.stopping();
    member.ifPresent(leaving -> leaving.leave().toCompletableFuture().join());
    long begin = System.nanoTime();
    member.ifPresent(stopping -> stop(stopping, STOP_MILLIS_MAX));
    LOG.info("stopped");
    long passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
    Logs.close(Math.max(LOG_MILLIS_MIN, END_MILLIS_MAX - passed));
    return new ExitStatus(signal.exitCode(), Optional.of(signal));
  }

  /**
   * How to restart a member that failed with {@code cause}:
   *
   * <ul>
   *   <li>A damaged store is replaced by a snapshot from the leader, or its keys are rebuilt.
   *   <li>A member whose log is damaged, lost or of another history starts as a new member, if it
   *       may be replaced and a majority runs without it.
   *   <li>A learner that has lost its log joins again.
   *   <li>A pod whose membership has ended starts as a new member.
   * </ul>
   *
   * @throws StartException when the member cannot restart
   */
  static MemberStarter.Request restartRequest(MemberStarter.Request request, Throwable cause)
      throws StartException {
    ServerConfig config = request.config();
    Optional<DataDir.Owner> former = request.dataDir().owner();
    if (cause instanceof QuarantinedException) {
      LOG.atError().addKeyValue("reason", cause.getMessage()).log("store is damaged; restarting");
    } else if (cause instanceof RebuildException) {
      LOG.atError()
          .addKeyValue("reason", cause.getMessage())
          .log("store is damaged; restarting to rebuild its keys");
    } else if (unusableLog(cause) != null && mayBeReplaced(config)) {
      if (!SoundMajority.await(request)) {
        throw new MemberFailedException(
            describe(cause)
                + "; keeping the data, because the other members have no quorum without"
                + " this one");
      }
      LOG.atError()
          .addKeyValue("reason", cause.getMessage())
          .log("log is damaged; starting as a new member");
      request.dataDir().setAside();
    } else if (cause instanceof MemberGoneException gone && mayRejoin(gone, request)) {
      LOG.atWarn()
          .addKeyValue("reason", gone.getMessage())
          .log("membership has ended; starting as a new member");
      if (gone.kind() == MemberGoneException.Kind.REMOVED) {
        request.dataDir().setAside();
      } else {
        request.dataDir().setAsideUnused();
      }
    } else {
      throw new MemberFailedException(describe(cause));
    }
    StartMode mode = StartMode.of(config, request.dataDir());
    if (mode instanceof StartMode.ExistingCluster join && former.isPresent()) {
      mode = join.after(former.get().identity().memberId());
    }
    return new MemberStarter.Request(
        config,
        mode,
        request.dataDir(),
        request.stop(),
        request.overrides(),
        request.releasePorts());
  }

  private static boolean mayBeReplaced(ServerConfig config) {
    ServerConfig.Bootstrap bootstrap = config.bootstrap();
    return config.membership().replaceLost()
        && (bootstrap.pods().isPresent() || bootstrap.initialCluster().size() > 1);
  }

  /** A removed member rejoins only as a pod: Kubernetes started it because it wants it again. */
  private static boolean mayRejoin(MemberGoneException gone, MemberStarter.Request request) {
    ServerConfig config = request.config();
    boolean isForced = StartMode.isForced(config, request.dataDir());
    return switch (gone.kind()) {
      // The data of a forced member may be the last copy.
      case REMOVED -> config.bootstrap().pods().isPresent() && !isForced;
      case REMOVED_EMPTY, OTHER_CLUSTER -> config.bootstrap().pods().isPresent();
      case BOOTSTRAPPED -> mayBeReplaced(config);
      case BOOTSTRAPPED_LEARNER -> mayBeReplaced(config) || config.bootstrap().existing();
    };
  }

  /** The class of a failure is named only if that is a defect of the program. */
  private static String describe(Throwable failure) {
    if (failure instanceof LogMismatchException) {
      return failure.getMessage()
          + "; member/snap/db and member/journal do not belong together: move member away, and"
          + " restore a snapshot or a copy of all of member, or replace the member";
    }
    if (failure instanceof MemberGoneException gone) {
      return gone.withRemedy();
    }
    Throwable known = unusableLog(failure);
    if (known instanceof CorruptJournalException corrupt && !corrupt.hasAdvice()) {
      return known.getMessage()
          + "; replace the member, or if it is the only one, run \"quorate utl repair\"";
    }
    return String.valueOf(known == null ? failure : known.getMessage());
  }

  private static @Nullable Throwable unusableLog(@Nullable Throwable failure) {
    Throwable cause = failure;
    while (cause != null
        && !(cause instanceof CorruptJournalException || cause instanceof DivergedLogException)) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Host and port, or the path of a Unix domain socket. */
  private static String text(SocketAddress address) {
    if (!(address instanceof InetSocketAddress tcp)) {
      return address.toString();
    }
    String host = tcp.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + tcp.getPort();
  }

  private static void stop(RunningMember member, long millisMax) {
    try {
      member.stop().toCompletableFuture().get(millisMax, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      LOG.atWarn().addKeyValue("limit-millis", millisMax).log("member did not stop in time");
    } catch (ExecutionException e) {
      LOG.atWarn().setCause(e.getCause()).log("failed to stop the member");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private ExitStatus refuse(StartException e, LogFormatHolder format) {
    Kind kind = e instanceof ConfigException config ? config.kind() : Kind.START;
    Logs.close(END_MILLIS_MAX);
    String message = String.valueOf(e.getMessage());
    if (kind == Kind.USAGE) {
      context.err().println(message);
      context.err().println("Usage: quorate serve [flags], see quorate serve --help");
    } else if (kind == Kind.PLAIN) {
      context.err().println(message);
    } else {
      String level = kind == Kind.VERIFY ? "warn" : "fatal";
      String fatal =
          e instanceof MemberFailedException ? "stopped by a failure" : "failed to start";
      String what = kind == Kind.VERIFY ? "failed to verify flags" : fatal;
      context
          .err()
          .print(LogFormatter.formatFinal(LOG.getName(), level, what, message, format.value));
    }
    context.err().flush();
    return ExitStatus.exit(kind.exitCode());
  }

  /** A running member has failed, and cannot start again. */
  private static final class MemberFailedException extends StartException {
    private static final long serialVersionUID = 1;

    MemberFailedException(String message) {
      super(message);
    }
  }

  /** The log format, as far as it is known when the configuration is refused. */
  private static final class LogFormatHolder {
    private ServerConfig.LogFormat value = ServerConfig.LogFormat.JSON;
  }
}
