package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.sockets.Sockets;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerConfig.LogFormat;
import io.quorate.server.config.ServerConfig.LogLevel;
import io.quorate.server.config.StatefulSetPods;
import io.quorate.testkit.Stages;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flags have their effects on running members. Most of them share one; {@code compat/flags.txt}
 * names the tests of the other flags.
 */
@Tag("slow")
class FlagEffectsTest {
  private static final int MAX_CONCURRENT_STREAMS = 3;
  private static final int UNDO_VALUE_BYTES = 100_000;

  @TempDir static Path shared;
  private static int metricsPort;
  private static TestMember member;
  private static Client client;

  @TempDir Path dir;

  @BeforeAll
  static void start() throws Exception {
    metricsPort = FreePorts.find(1).get(0);
    member =
        TestMember.start(
            shared,
            "--wal-dir=wal",
            "--max-learners=2",
            "--heartbeat-interval=1000",
            "--election-timeout=9000",
            "--max-txn-ops=1",
            "--max-request-bytes=2000",
            "--compaction-batch-limit=1",
            "--compaction-sleep-interval=500ms",
            "--watch-progress-notify-interval=100ms",
            "--max-concurrent-streams=7",
            "--admission-control",
            "--admission-write-bytes=5000",
            "--admission-long-ranges=3",
            "--socket-reuse-port",
            "--cors=http://a:1,http://b:2",
            "--host-whitelist=a,::1",
            "--enable-grpc-gateway=false",
            "--enable-pprof",
            "--metrics=extensive",
            "--listen-metrics-urls=http://127.0.0.1:" + metricsPort);
    client = client(member);
  }

  @AfterAll
  static void stop() {
    client.close();
    member.close();
  }

  private static Client client(TestMember of) {
    return Client.at("127.0.0.1:" + of.clients()).withoutMemberSync().open();
  }

  private static void assertRefused(CompletionStage<?> call, String why) {
    assertThat(call.toCompletableFuture())
        .failsWithin(WaitLimit.MAX)
        .withThrowableThat()
        .withMessageContaining(why);
  }

  @Test
  void logHasADirectoryOfItsOwn() {
    assertThat(shared.resolve("wal/journal")).isNotEmptyDirectory();
    assertThat(shared.resolve("default.quorate/member/store")).isDirectory();
  }

  @Test
  void thirdLearnerIsRefused() {
    for (int port = 1; port <= 2; port++) {
      Stages.get(client.cluster().add(List.of("http://127.0.0.1:" + port), true));
    }
    assertRefused(
        client.cluster().add(List.of("http://127.0.0.1:3"), true),
        "etcdserver: too many learner members in cluster");
  }

  /** A lease lives for at least one and a half election time-outs, in whole heartbeats. */
  @Test
  void heartbeatsAndElectionsTakeAsLongAsToldTo() {
    long lease = Stages.get(client.leases().grant(Duration.ofSeconds(1)));
    assertThat(Stages.get(client.leases().timeToLive(lease, false)).granted()).hasSeconds(13);
  }

  @Test
  void transactionOfTwoIsTooLong() {
    Txn txn = Txn.when().then(Delete.of("a"), Delete.of("b"));
    assertRefused(client.txn(txn), "etcdserver: too many operations in txn request");
  }

  @Test
  void requestIsTooLarge() {
    assertRefused(client.put("k", "v".repeat(2001)), "etcdserver: request is too large");
  }

  @Test
  void compactionPausesAfterEachRevision() throws Exception {
    long revision = 0;
    for (int i = 0; i < 6; i++) {
      revision = Stages.get(client.put("k", "v")).revision();
    }
    long begin = System.nanoTime();
    Stages.get(client.compact(revision, true));
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(1500));
    assertThat(get(metricsPort, "/metrics", "x", ""))
        .containsPattern("_db_compaction_pause_duration_milliseconds_count [4-9]\n");
  }

  @Test
  void idleWatchHearsOfTheProgress() throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", member.clients()).usePlaintext().build();
    WatchCreateRequest.Builder created =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("idle"))
            .setProgressNotify(true);
    WatchRequest request = WatchRequest.newBuilder().setCreateRequest(created).build();
    TestCall watch = TestCall.stream(channel, "etcdserverpb.Watch/Watch").read(2);
    watch.send(request.toByteArray());
    await().until(() -> watch.messages().size() == 2);
    assertThat(WatchResponse.parseFrom(watch.messages().get(1)).getEventsList()).isEmpty();
    channel.shutdownNow();
  }

  @Test
  void connectionAnnouncesItsLimitOfStreams() throws Exception {
    try (RawHttp2 http = new RawHttp2(member.clients())) {
      assertThat(http.setting(MAX_CONCURRENT_STREAMS)).isEqualTo(7);
    }
  }

  @Test
  void othersMayListenOnItsPorts() throws Exception {
    for (int port : List.of(member.clients(), member.peers())) {
      try (ServerSocket other = new ServerSocket()) {
        other.setOption(StandardSocketOptions.SO_REUSEPORT, true);
        other.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port));
      }
    }
  }

  private static String get(int port, String path, String host, String origin) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      String request =
          String.format(
              "GET %s HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nConnection: close\r\n\r\n",
              path, host, origin);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void onlyScriptsOfListedOriginsMayRead() throws Exception {
    assertThat(get(member.clients(), "/version", "a", "http://b:2"))
        .startsWith("HTTP/1.1 200")
        .contains("Access-Control-Allow-Origin: http://b:2\r\n");
    assertThat(get(member.clients(), "/version", "a", "http://c:3"))
        .startsWith("HTTP/1.1 200")
        .doesNotContain("Access-Control");
  }

  @Test
  void requestsForOtherHostsAreRefused() throws Exception {
    for (String host : List.of("a:2379", "a", "[::1]:1")) {
      assertThat(get(member.clients(), "/version", host, "")).startsWith("HTTP/1.1 200");
    }
    assertThat(get(member.clients(), "/version", "b:2379", ""))
        .startsWith("HTTP/1.1 421")
        .endsWith("host b is not in --host-whitelist; add it, or use TLS\n");
  }

  @Test
  void noPathTakesCallsAsJson() throws Exception {
    assertThat(get(member.clients(), "/v3/kv/range", "a", "")).startsWith("HTTP/1.1 404");
  }

  @Test
  void threadsAreShown() throws Exception {
    assertThat(get(member.clients(), "/debug/pprof/goroutine", "a", ""))
        .contains("Full thread dump");
  }

  @Test
  void metricsHaveAPortOfTheirOwnAndTheDurationOfCalls() throws Exception {
    Stages.get(client.get("k"));
    assertThat(get(metricsPort, "/metrics", "x", ""))
        .contains("\ngrpc_server_handling_seconds_bucket{");
  }

  @Test
  void callsHaveTheBudgetsThatWereSet() throws Exception {
    assertThat(get(metricsPort, "/metrics", "x", ""))
        .contains("\nquorate_admission_budget{class=\"write\"} 5000\n")
        .contains("\nquorate_admission_budget{class=\"long_range\"} 3\n");
  }

  @Test
  void httpAndGrpcHavePortsOfTheirOwn() throws Exception {
    int http = FreePorts.find(1).get(0);
    String path = "/etcdserverpb.KV/Range";
    try (TestMember split =
            TestMember.start(dir, "--listen-client-http-urls=http://127.0.0.1:" + http);
        RawHttp2 toClients = new RawHttp2(split.clients());
        RawHttp2 toHttp = new RawHttp2(http)) {
      assertThat(get(http, "/version", "x", "")).startsWith("HTTP/1.1 200");
      assertThat(get(split.clients(), "/version", "x", "")).startsWith("HTTP/1.1 404");
      assertThat(toClients.headers(true, path).status()).isEqualTo("2");
      assertThat(toHttp.headers(true, path).status()).isEqualTo("12");
    }
  }

  @Test
  void clientThatPingsTooOftenIsSentAway() throws Exception {
    try (TestMember strict = TestMember.start(dir);
        RawHttp2 http = new RawHttp2(strict.clients())) {
      pingTooOften(http);
      assertThat(http.awaitClose()).isEqualTo("too_many_pings");
    }
    try (TestMember lenient = TestMember.start(dir, "--grpc-keepalive-min-time=0");
        RawHttp2 http = new RawHttp2(lenient.clients())) {
      pingTooOften(http);
      assertThat(http.headers(true, "/no/service").status()).isEqualTo("12");
    }
  }

  private static void pingTooOften(RawHttp2 http) throws IOException {
    for (int i = 0; i < 4; i++) {
      http.ping();
    }
  }

  @Test
  void silentClientIsPingedAndMustAnswer() throws Exception {
    try (TestMember pinging =
        TestMember.start(dir, "--grpc-keepalive-interval=5ms", "--grpc-keepalive-timeout=1s")) {
      try (RawHttp2 http = new RawHttp2(pinging.clients())) {
        http.answerPings(5);
      }
      try (RawHttp2 http = new RawHttp2(pinging.clients())) {
        assertThat(http.awaitClose()).isEmpty();
      }
    }
  }

  @Test
  void historyAndSizeAreLimited() throws Exception {
    try (TestMember small =
            TestMember.start(
                dir, "--quota-backend-bytes=100000", "--auto-compaction-retention=100ms");
        Client writer = client(small)) {
      long old = Stages.get(writer.put("k", "v")).revision();
      await()
          .until(() -> {
            Stages.get(writer.put("k", "v"));
            return Stages.get(
                writer.range(Range.of("k").at(old)).handle((found, why) -> why != null));
          });
      assertRefused(
          writer.put("k", "v".repeat(200_000)), "etcdserver: mvcc: database space exceeded");
    }
  }

  @Test
  void slowRequestsAndWritesAreLogged() throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    try (TestMember slow =
            TestMember.start(
                dir, "--warning-unary-request-duration=1ns", "--warning-apply-duration=1ns");
        Client writer = client(slow)) {
      Logs.configure(new ServerConfig.Logging(LogLevel.WARN, LogFormat.JSON), log);
      Stages.get(writer.put("k", "v"));
      await()
          .untilAsserted(() ->
              assertThat(log.toString(StandardCharsets.UTF_8))
                  .contains("\"response type\":\"/etcdserverpb.KV/Put\",\"request size\":6")
                  .contains("\"key\":\"k\",\"stage\":")
                  .contains("\"msg\":\"apply request took too long\""));
    } finally {
      Logs.configure(new ServerConfig.Logging(LogLevel.WARN, LogFormat.CONSOLE), System.err);
    }
  }

  /** Enables authentication; returns a token of the user {@code root}. */
  private static String logIn(Client anybody) {
    Stages.get(anybody.auth().addUser("root", "secret"));
    Stages.get(anybody.auth().grantRole("root", "root"));
    Stages.get(anybody.auth().enable());
    return Stages.get(anybody.auth().authenticate("root", "secret"));
  }

  @Test
  void tokenExpiresAndPasswordHasItsCost() throws Exception {
    try (TestMember secured = TestMember.start(dir, "--auth-token-ttl=1", "--bcrypt-cost=5");
        Client anybody = client(secured)) {
      String token = logIn(anybody);
      // Each use prolongs the token.
      await()
          .pollDelay(Duration.ofMillis(1500))
          .pollInterval(Duration.ofMillis(1500))
          .until(() -> statusWith(token, secured.clients()).equals("16"));
    }
    try (Stream<Path> log = Files.list(dir.resolve("default.quorate/member/journal"))) {
      assertThat(log.filter(Files::isRegularFile))
          .anySatisfy(file ->
              assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains("$2a$05$"));
    }
  }

  private static String statusWith(String token, int port) throws Exception {
    try (RawHttp2 http = new RawHttp2(port)) {
      return http.headers(false, "/etcdserverpb.Auth/UserList", "authorization", token)
          .data(true, RawHttp2.grpc(0))
          .status();
    }
  }

  @Test
  void tokenIsSigned() throws Exception {
    Path key = Files.writeString(dir.resolve("key"), "any bytes");
    try (TestMember secured =
            TestMember.start(dir, "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
        Client anybody = client(secured)) {
      assertThat(logIn(anybody)).matches("eyJ[^.]+\\.eyJ[^.]+\\.[^.]+");
    }
  }

  @Test
  void unsafeNoFsyncTurnsOffTheSyncsOfTheLog() throws Exception {
    Config overrides = ConfigFactory.parseString("x = 1");
    ServerConfig safe = EmbeddedMember.config(List.of(), List.of(), dir);
    assertThat(NodeFlags.raftLogSettings(safe, overrides)).isSameAs(overrides);
    ServerConfig unsafe = EmbeddedMember.config(List.of("--unsafe-no-fsync"), List.of(), dir);
    Config settings = NodeFlags.raftLogSettings(unsafe, overrides);
    assertThat(settings.getBoolean("quorate.journal.sync")).isFalse();
    assertThat(settings.getInt("x")).isEqualTo(1);
  }

  @Test
  void compressionCanBeTurnedOff() throws Exception {
    assertThat(EmbeddedMember.config(List.of(), List.of(), dir).space().compressesValues())
        .isTrue();
    ServerConfig off = EmbeddedMember.config(List.of("--compress-values=false"), List.of(), dir);
    assertThat(off.space().compressesValues()).isFalse();
  }

  @Test
  void deletedValueLeavesTheDiskAfterTheUndoRetention() throws Exception {
    assertDropsADeletedValue("--undo-retention=1s");
  }

  @Test
  void undoHistoryShrinksToItsMaximumSize() throws Exception {
    assertDropsADeletedValue("--undo-max-bytes=" + UNDO_VALUE_BYTES / 2);
  }

  /** The undo history keeps a value by default, and drops it after a restart with {@code flag}. */
  private void assertDropsADeletedValue(String flag) throws Exception {
    byte[] incompressible = new byte[UNDO_VALUE_BYTES];
    new Random(1).nextBytes(incompressible);
    TestMember first = TestMember.start(dir);
    try (first;
        Client writer = client(first)) {
      Stages.get(writer.put(Bytes.utf8("secret"), Bytes.wrap(incompressible)));
      Stages.get(writer.delete("secret"));
      Stages.get(writer.compact(Stages.get(writer.put("k", "v")).revision(), true));
      await().until(() -> undoBytes() >= UNDO_VALUE_BYTES);
    }
    TestMember limited = first.startAgain(dir, flag);
    try (limited) {
      await().until(() -> undoBytes() <= UNDO_VALUE_BYTES / 2);
    }
  }

  private long undoBytes() {
    File[] files = dir.resolve("default.quorate/member/store/undo").toFile().listFiles();
    return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
  }

  @Test
  void exemptWriteOvertakesAQueuedOne() throws Exception {
    try (TestMember busy =
            TestMember.start(
                dir,
                "--admission-control",
                "--admission-write-bytes=1",
                "--admission-exempt-keys=exempt/",
                "--election-timeout=50000");
        Client writer = client(busy)) {
      // The second voter never starts, so no write completes.
      Stages.get(
          writer.cluster().add(List.of("http://127.0.0.1:" + FreePorts.find(1).get(0)), false));
      String queued = "\nquorate_admission_queued_total{class=\"write\"} 1\n";
      writer.put("a", "v");
      writer.put("b", "v");
      awaitPage(busy, "/metrics", queued, "\netcd_server_proposals_pending 1\n");
      writer.put("exempt/c", "v");
      awaitPage(busy, "/metrics", queued, "\netcd_server_proposals_pending 2\n");
    }
  }

  private static void awaitPage(TestMember of, String path, String... parts) {
    await().untilAsserted(() -> assertThat(get(of.clients(), path, "x", "")).contains(parts));
  }

  private TestMember addLearner(TestMember to, String flag) throws Exception {
    List<Integer> ports = FreePorts.find(2);
    try (Client admin = client(to)) {
      Stages.get(admin.cluster().add(List.of("http://127.0.0.1:" + ports.get(1)), true));
    }
    return to.startAdded(ports, dir, flag);
  }

  @Test
  void learnerIsPromotedAndLeadsWithItsHigherPriority() throws Exception {
    try (TestMember first = TestMember.start(dir, "--auto-promote");
        TestMember added = addLearner(first, "--leader-priority=1")) {
      awaitPage(added, "/metrics", "\netcd_server_is_leader 1\n", "\nquorate_leader_priority 1\n");
    }
  }

  @Test
  void fleetUsesItsPort() throws Exception {
    int port = FreePorts.find(1).get(0);
    try (TestMember first = TestMember.start(dir);
        TestMember added = addLearner(first, "--fleet-port=" + port)) {
      awaitPage(added, "/fleet", "127.0.0.1:" + port);
    }
  }

  /** {@code PodSimulationTest} runs the bootstrap that this selects. */
  @Test
  void podBootstrapsFromItsStatefulSet() throws Exception {
    List<String> flags =
        List.of(
            "--stateful-set=q",
            "--name=q-1",
            "--initial-advertise-peer-urls=http://q-1.q.invalid:2380");
    ServerConfig config = EmbeddedMember.config(List.of(), flags, dir);
    assertThat(config.bootstrap().pods()).map(StatefulSetPods::name).contains("q");
  }

  @Test
  void auditLogIsRotatedAtItsSize() throws Exception {
    int megabyte = 1 << 20;
    Path log = Files.writeString(dir.resolve("audit.log"), "\n".repeat(megabyte));
    try (TestMember audited =
            TestMember.start(
                dir,
                "--audit-log-path=" + log,
                "--audit-log-rotation-config-json={\"maxsize\": 1}");
        Client writer = client(audited)) {
      Stages.get(writer.put("k", "v"));
      await().ignoreExceptions().until(() -> Files.readString(log).contains("Put"));
      assertThat(Files.size(log)).isLessThan(megabyte);
      assertThat(dir).isDirectoryContaining(file -> file.toFile().length() == megabyte);
    }
  }

  /** A member looks every five minutes whether there are too many revisions. */
  @Test
  void memberIsToldWhatToDoRarely() throws Exception {
    ServerConfig config =
        EmbeddedMember.config(
            List.of(
                "--auto-compaction-mode=revision",
                "--auto-compaction-retention=1000",
                "--downgrade-check-time=7s"),
            List.of(),
            dir);
    assertThat(config.space().compaction())
        .isEqualTo(new AutoCompaction.Policy(AutoCompaction.Mode.REVISION, 1000));
    assertThat(config.timing().downgradeCheck()).isEqualTo(Duration.ofSeconds(7));
  }

  @Test
  void gateMakesConnectionsToPeersBeginAtTheAdvertisedAddress() throws Exception {
    String url = "http://192.0.2.7:2380";
    ServerConfig config =
        EmbeddedMember.config(
            List.of("--feature-gates=SetMemberLocalAddr=true"),
            List.of("--initial-advertise-peer-urls=" + url, "--initial-cluster=default=" + url),
            dir);
    Config settings = NodeFlags.withLocalAddress(config, ConfigFactory.empty());
    assertThat(settings.getString(Sockets.LOCAL_ADDRESS)).isEqualTo("192.0.2.7");
  }
}
