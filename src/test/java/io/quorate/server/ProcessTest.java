package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs server processes with a {@link FakeRunningMember}, and sends them signals. */
@Tag("slow")
class ProcessTest {
  @TempDir Path dir;
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void endAll() {
    processes.forEach(Process::destroyForcibly);
  }

  private Process start(Path log, String... args) throws Exception {
    // A shell starts background jobs with SIGINT ignored, and a JVM would inherit that.
    return start(log, List.of("env", "--default-signal=INT,TERM"), args);
  }

  private Process start(Path log, List<String> wrapper, String... args) throws Exception {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            FakeMain.class.getName(),
            "--listen-client-urls=http://127.0.0.1:0",
            "--advertise-client-urls=http://127.0.0.1:1"));
    command.addAll(Arrays.asList(args));
    ProcessBuilder builder = new ProcessBuilder(command).directory(dir.toFile());
    builder.environment().clear();
    builder.redirectErrorStream(true).redirectOutput(log.toFile());
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static void awaitLine(Path log, String text) {
    await().until(() -> Files.readString(log).contains(text));
  }

  private static void signal(String name, ProcessHandle process) throws Exception {
    assertThat(
            new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor())
        .isZero();
  }

  @Test
  void parentSeesTheSignalAndNoExitCode() throws Exception {
    // Java reports the same exit value for both; only a shell prints that a signal ended its child.
    Path log = dir.resolve("shell.log");
    Process shell = start(log, List.of("/bin/sh", "-c", "\"$@\"; echo code=$?", "sh"));
    awaitLine(log, "ready to serve client requests");
    signal("TERM", shell.children().findFirst().orElseThrow());
    assertThat(shell.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(Files.readString(log)).contains("Terminated", "code=143");
  }

  @Test
  void diesOfTheSignalThatEndedIt() throws Exception {
    for (String name : List.of("TERM", "INT")) {
      Path log = dir.resolve(name + ".log");
      Process process = start(log, "--name=" + name);
      awaitLine(log, "ready to serve client requests");
      signal(name, process.toHandle());
      assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isEqualTo(name.equals("TERM") ? 143 : 130);
      assertThat(Files.readString(log)).contains("received signal; shutting down", "\"stopped\"");
    }
  }

  @Test
  void secondProcessOnTheSameDirectoryWaitsForTheFirst() throws Exception {
    Path log = dir.resolve("first.log");
    Process first = start(log);
    awaitLine(log, "ready to serve client requests");
    Path other = dir.resolve("second.log");
    Process second = start(other);
    awaitLine(other, "is in use by process " + first.pid());
    assertThat(second.isAlive()).isTrue();
    first.destroyForcibly();
    awaitLine(other, "ready to serve client requests");
  }

  @Test
  void startsAgainAtOnceAfterBeingKilled() throws Exception {
    Path log = dir.resolve("first.log");
    Process first = start(log);
    awaitLine(log, "ready to serve client requests");
    first.destroyForcibly().waitFor();
    Path other = dir.resolve("second.log");
    start(other);
    awaitLine(other, "ready to serve client requests");
    assertThat(Files.readString(other)).contains("\"member-initialized\":true");
  }

  @Test
  void hostNameToListenOnIsRefused() throws Exception {
    Path log = dir.resolve("bad.log");
    Process process = start(log, "--listen-peer-urls=http://nowhere:1");
    assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isEqualTo(1);
    assertThat(Files.readString(log)).contains("expected IP in URL for binding (http://nowhere:1)");
  }

  /** Whether the system permits it depends on the user and on {@code ulimit -l}. */
  @Test
  void memoryIsLockedOrTheStartIsRefused() throws Exception {
    Path log = dir.resolve("lock.log");
    Process process = start(log, "--memory-mlock");
    await().until(() -> Files.readString(log).matches("(?s).*(ready to serve|mlock error).*"));
    Path status = Path.of("/proc/" + process.pid() + "/status");
    if (Files.readString(log).contains("mlock error: ")) {
      assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isEqualTo(1);
    } else {
      assertThat(Files.readString(status)).containsPattern("VmLck:\\s+[1-9]");
    }
  }
}
