package io.quorate.server;

import com.typesafe.config.Config;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.takeover.DryRun;
import io.quorate.node.takeover.StartLimit;
import io.quorate.node.takeover.Takeover;
import io.quorate.server.config.GivenFlags;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsFlags;
import io.quorate.server.login.TokenProviders;
import io.quorate.server.ops.log.LogOutputs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs a {@link Takeover} or its {@link DryRun} with the flags of a member. */
final class TakeoverStart {
  private static final long LOG_MILLIS_MAX = 10_000;

  private final ServerConfig config;
  private final boolean isDryRun;

  private TakeoverStart(ServerConfig config, boolean isDryRun) {
    this.config = config;
    this.isDryRun = isDryRun;
  }

  static void run(ServerConfig config, Config overrides, CompletionStage<?> stop)
      throws StartException {
    TakeoverStart start = new TakeoverStart(config, false);
    Takeover.run(start.settings(overrides), start.checks(), stop);
  }

  /** Logged warnings become part of the report, since the log outputs still belong to etcd. */
  static DryRun dryRun(GivenFlags given, Serve.ProcessContext context, Config overrides) {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    Logs.configure(
        new ServerConfig.Logging(ServerConfig.LogLevel.WARN, ServerConfig.LogFormat.JSON), log);
    given.log();
    DryRun run = new DryRun();
    Consumer<StartException> invalid =
        problem -> run.addObstacle("correct or remove a setting: " + problem.getMessage());
    given.problems().forEach(invalid);
    try {
      LogOutputs.checkWritable(given.resolver().logging(), context.workingDir());
    } catch (StartException e) {
      invalid.accept(e);
    }
    try {
      TakeoverStart start = new TakeoverStart(given.resolver().resolve(), true);
      run.inspect(
          start.settings(NodeFlags.withLocalAddress(start.config, overrides)),
          start.checks(),
          StartLimit.find(context.env()));
      if (start.usesTls() && !TlsContext.hasHybridKeyExchange()) {
        run.addWarning(
            "this JDK lacks the post-quantum key exchange X25519MLKEM768, which recent releases of"
                + " etcd prefer; a client that allows nothing else cannot connect");
      }
    } catch (StartException e) {
      invalid.accept(e);
    }
    Logs.close(LOG_MILLIS_MAX);
    log.toString(StandardCharsets.UTF_8).lines().map(TakeoverStart::plain).forEach(run::addWarning);
    return run;
  }

  private boolean usesTls() {
    return Stream.of(config.urls().listenClient(), config.urls().advertisePeer())
        .flatMap(List::stream)
        .anyMatch(EtcdUrl::isTls);
  }

  /** The message and the fields of a log line. */
  private static String plain(String line) {
    try {
      ObjectNode event = (ObjectNode) JsonMapper.shared().readTree(line);
      StringJoiner fields = new StringJoiner(", ", " (", ")").setEmptyValue("");
      String message = event.path("msg").asString("");
      event
          .remove(List.of("level", "ts", "logger", "caller", "msg"))
          .forEachEntry((name, value) ->
              fields.add(name + ": " + (value.isString() ? value.asString("") : value)));
      return message + fields;
    } catch (JacksonException e) {
      return line;
    }
  }

  private Takeover.Settings settings(Config overrides) {
    ServerConfig.Bootstrap bootstrap = config.bootstrap();
    return new Takeover.Settings(
        config.dataDir(),
        config.storage().walDir(),
        config.name(),
        EtcdUrl.texts(config.urls().advertisePeer()),
        bootstrap.forceNew(),
        bootstrap.expectsOthers(),
        urls -> bootstrap.pods().map(pods -> pods.ordinalOf(urls).isPresent()).orElse(true),
        config.space().quotaBytes(),
        config.space().compressesValues(),
        () -> new NodeSettings.Peers(NodeFlags.endpoints(config), peerTls()),
        overrides);
  }

  /** Opening a self-signed certificate can replace it in the data directory. */
  private boolean mayOpen(ServerConfig.Security security) {
    return !isDryRun || !security.selfSigned();
  }

  private TlsContext peerTls() throws StartException, IOException {
    ServerConfig.Security security = config.urls().peerSecurity();
    return mayOpen(security)
        ? TlsFlags.openPeers(config)
        : TlsContext.open(
            new TlsContext.Settings(
                Optional.empty(),
                Optional.empty(),
                TlsContext.TrustPolicy.TRUST_ALL,
                security.settings().protocol()));
  }

  /** What would prevent the start of the member after the takeover. */
  private List<Takeover.Check> checks() {
    List<Takeover.Check> checks = new ArrayList<>();
    if (mayOpen(config.urls().clientSecurity())) {
      checks.add(() -> TlsFlags.openClients(config));
    }
    checks.add(this::checkCalls);
    Stream.of(config.urls().listenClient(), config.http().listen(), config.metrics().listen())
        .flatMap(List::stream)
        .forEach(url -> checks.add(() -> checkListener(url)));
    return checks;
  }

  private void checkCalls() throws StartException {
    if (isDryRun) {
      // Opening the audit log would create it.
      TokenProviders.open(config.logins().tokens());
    } else {
      CallContext calls = CallContext.of(config);
      calls
          .closeAudit()
          .thenCompose(closed -> calls.tracing().close())
          .toCompletableFuture()
          .join();
    }
  }

  /** A dry run tests only the address, since etcd has the port. */
  private void checkListener(EtcdUrl url) throws IOException {
    if (url.address() instanceof InetSocketAddress tcp && !config.connections().reusePort()) {
      try (ServerSocketChannel trial = ServerSocketChannel.open()) {
        trial.bind(new InetSocketAddress(tcp.getHostString(), isDryRun ? 0 : tcp.getPort()));
      } catch (IOException e) {
        throw new IOException("cannot listen at " + url + ": " + e.getMessage(), e);
      }
    }
  }
}
