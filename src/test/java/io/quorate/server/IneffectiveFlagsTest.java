package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Signals.Signal;
import io.quorate.server.config.ServerConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Flags of etcd that a member accepts and does not need. Refusals are those of etcd 3.7.3. */
class IneffectiveFlagsTest {
  private static final Map<String, String> ACCEPTED =
      Map.ofEntries(
          Map.entry("snapshot-count", "1"),
          Map.entry("snapshot-catchup-entries", "1"),
          Map.entry("max-snapshots", "0"),
          Map.entry("max-wals", "9"),
          Map.entry("backend-bbolt-freelist-type", "array"),
          Map.entry("backend-batch-interval", "50ms"),
          Map.entry("backend-batch-limit", "5000"),
          Map.entry("bootstrap-defrag-threshold-megabytes", "100"),
          Map.entry("raft-read-timeout", "10s"),
          Map.entry("raft-write-timeout", "10s"),
          Map.entry("socket-reuse-address", "true"),
          Map.entry("discovery-keepalive-time", "1s"),
          Map.entry("discovery-keepalive-timeout", "1s"),
          Map.entry("corrupt-check-time", "4h"),
          Map.entry("compact-hash-check-time", "5m"),
          Map.entry("v2-deprecation", "gone"));

  @TempDir Path dir;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @AfterEach
  void restoreLogging() {
    Logs.configure(
        new ServerConfig.Logging(ServerConfig.LogLevel.WARN, ServerConfig.LogFormat.CONSOLE),
        System.err);
  }

  private String run(Map<String, String> env, List<String> given) {
    List<String> args = new ArrayList<>(given);
    args.add("--listen-client-urls=http://127.0.0.1:0");
    args.add("--advertise-client-urls=http://127.0.0.1:1");
    PrintStream stream = new PrintStream(out);
    new Serve(
            FakeRunningMember::new,
            new Serve.ProcessContext(
                env, dir, stream, stream, CompletableFuture.completedFuture(Signal.TERM)))
        .run(args);
    return out.toString(StandardCharsets.UTF_8);
  }

  private static String named(String log) {
    List<String> lines = log.lines().filter(line -> line.contains("have no effect")).toList();
    return lines.isEmpty() ? "" : lines.get(0).replaceAll(".*\"flags\":\\[(.*)]}", "$1");
  }

  @Test
  void oneLineNamesAllOfThem() {
    List<String> args = new ArrayList<>();
    ACCEPTED.forEach((flag, value) -> args.add("--" + flag + "=" + value));
    assertThat(named(run(Map.of(), args)).replace("\"", "").split(","))
        .containsExactlyInAnyOrderElementsOf(ACCEPTED.keySet());
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("starting a member");
  }

  @Test
  void theGateForDefragmentationOfEtcd38IsAccepted() {
    assertThat(run(Map.of(), List.of("--feature-gates=NonBlockingDefrag=false")))
        .contains("starting a member");
  }

  @Test
  void defaultsAreNotNamed() {
    assertThat(
            run(
                Map.of("ETCD_MAX_WALS", "5"),
                List.of("--compact-hash-check-time=60s", "--logger=zap")))
        .contains("starting a member")
        .doesNotContain("have no effect");
  }

  @Test
  void variablesAndFilesSetThemToo() throws Exception {
    assertThat(named(run(Map.of("ETCD_MAX_WALS", "0"), List.of()))).isEqualTo("\"max-wals\"");
    out.reset();
    Files.writeString(
        dir.resolve("c.yaml"),
        "listen-client-urls: http://127.0.0.1:0\n"
            + "max-snapshots: 3\n"
            + "feature-gates: AllBeta=true\n"
            + "v2-deprecation: not-yet\n");
    assertThat(named(run(Map.of(), List.of("--config-file=c.yaml"))))
        .isEqualTo("\"max-snapshots\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--v2-deprecation=never | invalid value \"never\" for flag -v2-deprecation:"
            + " invalid value \"never\"",
        "--feature-gates=Foo=true | invalid value \"Foo=true\" for flag -feature-gates:"
            + " unrecognized feature gate: Foo",
        "--feature-gates=Foo | invalid value \"Foo\" for flag -feature-gates:"
            + " missing bool value for Foo",
        "--feature-gates=LeaseCheckpoint=x | invalid value \"LeaseCheckpoint=x\" for flag"
            + " -feature-gates: invalid value of LeaseCheckpoint=x, err: strconv.ParseBool:"
            + " parsing \"x\": invalid syntax",
        "--feature-gates=LeaseCheckpointPersist=true | enabling feature gate"
            + " LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint",
        "--discovery-fallback=x | invalid value \"x\" for flag -discovery-fallback:"
            + " invalid value",
        "--logger=capnslog | --logger=capnslog is removed in v3.5",
        "--logger=x | unknown logger option \"x\"",
        "--logger= | unknown logger option \"\"",
        "--compact-hash-check-time=0 | --compact-hash-check-time must be >0 (set to 0s)"
      })
  void refusesWhatEtcdRefuses(String arg, String message) {
    String printed = run(Map.of(), Arrays.asList(arg));
    assertThat(printed.replace("\\\"", "\"")).contains(message);
    assertThat(printed).doesNotContain("starting a member");
  }
}
