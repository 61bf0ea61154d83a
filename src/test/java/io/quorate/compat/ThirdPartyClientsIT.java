package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clients of other projects: small programs in {@code compat/} with their own build files use
 * keys, watches and leases of a running server.
 */
@Tag("clients")
class ThirdPartyClientsIT {
  private static final Duration BUILD_WITHIN = Duration.ofMinutes(5);
  private static final Duration RUN_WITHIN = Duration.ofMinutes(2);

  @TempDir Path folder;
  private ServerProcess server;

  @BeforeEach
  void startServer() {
    server = ServerProcess.start(Servers.underTest(), folder, List.of());
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  @Test
  void jetcdCompletesItsSteps() throws Exception {
    Path mvn = Programs.require("mvn");
    Path project = copyOf("jetcd");
    steps(
        project,
        mvn.toString(),
        "-q",
        "-B",
        "compile",
        "exec:java",
        "-Dexec.args=" + server.endpoint());
  }

  @Test
  void jetcdCompletesTheTasks() throws Exception {
    Path mvn = Programs.require("mvn");
    assertThat(tasks(mvn.toString(), server.endpoint()))
        .contains("ok put-get", "ok compare-and-swap", "ok list", "ok watch")
        .contains("ok list-then-watch", "ok lease", "ok close");
  }

  @Test
  void jetcdCompletesAllTasksWithEtcd() throws Exception {
    Path mvn = Programs.require("mvn");
    List<String> etcdCommand = Servers.etcd();
    Path own = Files.createDirectories(folder.resolve("etcd"));
    try (ServerProcess etcd = ServerProcess.start(etcdCommand, own, List.of())) {
      assertThat(tasks(mvn.toString(), etcd.endpoint(), "locks"))
          .contains("ok watch", "ok lock", "ok election", "ok close");
    }
  }

  private String tasks(String mvn, String... args) throws Exception {
    return run(
            RUN_WITHIN,
            copyOf("jetcd"),
            mvn,
            "-q",
            "-B",
            "compile",
            "exec:java",
            "-Dexec.mainClass=io.quorate.compat.jetcd.TaskSteps",
            "-Dexec.args=" + String.join(" ", args))
        .output();
  }

  @Test
  void goClientCompletesItsSteps() throws Exception {
    Path go = Programs.require("go");
    Path project = copyOf("go");
    run(BUILD_WITHIN, project, go.toString(), "build", "-mod=readonly", "-o", "steps", ".");
    steps(project, project.resolve("steps").toString(), server.endpoint());
  }

  @Test
  void nodeClientCompletesItsSteps() throws Exception {
    Path npm = Programs.require("npm");
    Path node = Programs.require("node");
    Path project = copyOf("node");
    run(BUILD_WITHIN, project, npm.toString(), "ci", "--ignore-scripts", "--silent");
    steps(project, node.toString(), "steps.js", server.endpoint());
  }

  /** Runs the steps of a program. */
  private void steps(Path project, String... command) throws Exception {
    ProgramRunner.Result result = run(RUN_WITHIN, project, command);
    assertThat(result.output()).contains("ok put", "ok txn", "ok lease");
  }

  private ProgramRunner.Result run(Duration within, Path project, String... command)
      throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(List.of(command), project, folder.resolve("output.txt"), "", within);
    assertThat(result.exit()).as(result.output() + "\n" + server.logTail()).isZero();
    return result;
  }

  private Path copyOf(String name) throws IOException {
    return copyOf(name, folder.resolve(name));
  }

  /** Copies the folder of a program, so that its build leaves no files in the source tree. */
  static Path copyOf(String name, Path to) throws IOException {
    return copyOf(Path.of("compat", name), to);
  }

  static Path copyOf(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path inside = from.relativize(file);
        boolean built = inside.startsWith("target") || inside.startsWith("node_modules");
        if (Files.isRegularFile(file) && !built) {
          Files.createDirectories(to.resolve(inside).getParent());
          Files.copy(file, to.resolve(inside));
        }
      }
    }
    return to;
  }
}
