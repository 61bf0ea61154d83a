package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.peer.LogCapture;
import io.quorate.platform.files.UnixListener;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.log.Progress;
import io.quorate.platform.threads.Daemons;
import io.quorate.server.Signals.Signal;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.config.ServerConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StartMonitorTest {
  private final Progress work = new Progress();
  private final FakePorts ports = new FakePorts();
  private final List<Duration> extensions = new ArrayList<>();
  private final StartMonitor monitor = new StartMonitor(work, ports, extensions::add);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final CompletableFuture<Void> worked = new CompletableFuture<>();
  private final CompletableFuture<Signal> stop = new CompletableFuture<>();

  private static final class FakePorts implements StartMonitor.Ports, HttpRoutes.Request {
    private @Nullable HttpRoutes routes;

    @Override
    public void open(HttpRoutes served) {
      routes = served;
    }

    @Override
    public void close() {
      routes = null;
    }

    int get(String path) throws Exception {
      int[] answer = {0};
      Objects.requireNonNull(Objects.requireNonNull(routes).find(path))
          .handle(this, (status, type, headers, body) -> answer[0] = status);
      return answer[0];
    }

    @Override
    public String method() {
      return "GET";
    }

    @Override
    public @Nullable String query(String name) {
      return null;
    }

    @Override
    public List<String> queryAll(String name) {
      return List.of();
    }
  }

  private void tick(int ticks, Runnable beforeEach) {
    for (int i = 0; i < ticks; i++) {
      beforeEach.run();
      assertThat(monitor.tick()).isTrue();
    }
  }

  @Test
  void aStartWithoutLongWorkOpensNoPorts() {
    tick(100, () -> {});
    assertThat(extensions).isEmpty();
    tick(StartMonitor.OPEN_TICKS - 1, work::advance);
    tick(100, () -> {});
    assertThat(ports.routes).isNull();
  }

  @Test
  void aSlowStartIsLiveButNotReadyForAsLongAsItAdvances() throws Exception {
    tick(StartMonitor.OPEN_TICKS, work::advance);
    for (int round = 0; round < 100; round++) {
      tick(StartMonitor.STUCK_TICKS - 1, () -> {});
      assertThat(ports.get("/livez")).isEqualTo(200);
      tick(1, () -> work.report("reading", 1, 2));
    }
    assertThat(extensions)
        .hasSize(StartMonitor.OPEN_TICKS + 100)
        .containsOnly(Progress.STUCK_AFTER);
    for (String path : List.of("/readyz", "/readyz/non_learner", "/health")) {
      assertThat(ports.get(path)).isEqualTo(503);
    }
    tick(StartMonitor.STUCK_TICKS, () -> {});
    assertThat(ports.get("/livez")).isEqualTo(503);
  }

  @Test
  void logsATaskOnlyWhileItAdvances() {
    try (LogCapture lines = LogCapture.of(StartMonitor.class.getName())) {
      tick(25, () -> work.report("reading", 1, 2));
      tick(25, () -> {});
      work.report("reading", 2, 2);
      tick(25, work::advance);
      assertThat(lines.withValues()).hasSize(3).allMatch(line -> line.contains("reading: 50 %"));
    }
  }

  @Test
  void aMemberThatWaitsForOthersIsLiveButGetsNoMoreTime() throws Exception {
    tick(2 * StartMonitor.STUCK_TICKS, work::await);
    assertThat(ports.get("/livez")).isEqualTo(200);
    assertThat(extensions).isEmpty();
  }

  @Test
  void aReplayBehindTheMembersOwnPortsStillGetsMoreTime() {
    tick(StartMonitor.OPEN_TICKS, work::advance);
    monitor.releasePorts();
    extensions.clear();
    tick(10, work::advance);
    assertThat(ports.routes).isNull();
    monitor.close();
    work.advance();
    assertThat(monitor.tick()).isFalse();
    assertThat(extensions).hasSize(10);
  }

  @AfterEach
  void end() {
    worked.complete(null);
    stop.complete(Signal.TERM);
    Logs.configure(
        new ServerConfig.Logging(ServerConfig.LogLevel.WARN, ServerConfig.LogFormat.CONSOLE),
        System.err);
  }

  private int get(String url) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private MemberStarter slowStarter() {
    return request -> {
      while (!worked.isDone()) {
        Progress.current().report("reading", 1, 4);
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }
      return MemberServer.start(request);
    };
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the sockets of systemd")
  void answersProbesAndSystemdAndThenServesAtTheSamePorts(@TempDir Path dir) throws Exception {
    List<String> urls = FreePorts.find(3).stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<String> flags =
        List.of(
            "--listen-client-urls=" + urls.get(0),
            "--advertise-client-urls=" + urls.get(0),
            "--listen-metrics-urls=" + urls.get(1),
            "--listen-peer-urls=" + urls.get(2));
    String path = dir.resolve("notify").toString();
    PrintStream out = new PrintStream(log);
    var context = new Serve.ProcessContext(Map.of("NOTIFY_SOCKET", path), dir, out, out, stop);
    try (UnixListener systemd = new UnixListener(path)) {
      var end = Daemons.call("serve", () -> new Serve(slowStarter(), context).run(flags));
      while (!log.toString(StandardCharsets.UTF_8).contains("\"progress\":\"reading: 25 %\"")) {
        assertThat(systemd.receive()).isEqualTo("EXTEND_TIMEOUT_USEC=300000000");
      }
      for (String url : urls.subList(0, 2)) {
        assertThat(get(url + "/livez")).isEqualTo(200);
        assertThat(get(url + "/readyz")).isEqualTo(503);
        assertThatThrownBy(() -> get(url + "/v3/kv/range")).isInstanceOf(IOException.class);
      }
      worked.complete(null);
      for (String state = ""; !state.equals("READY=1"); state = systemd.receive()) {
        assertThat(end).isNotDone();
      }
      for (String url : urls.subList(0, 2)) {
        assertThat(get(url + "/readyz")).isEqualTo(200);
      }
      stop.complete(Signal.TERM);
      end.join();
    }
  }
}
