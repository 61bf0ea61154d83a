package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.base.WaitLimit;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mounts, limits, variables and signals that etcd does not notice, and a JVM would. */
@Tag("member")
class HostSettingsIT {
  private static final String LAUNCHER = Path.of("bin/quorate").toAbsolutePath().toString();

  @TempDir Path folder;
  private final List<ServerProcess> servers = new ArrayList<>();

  /** An agent that leaves the file which its argument names. */
  public static final class Agent {
    private Agent() {}

    public static void premain(String file) throws IOException {
      Files.writeString(Path.of(file), "loaded");
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  /** A member that {@code wrapper} starts. */
  private ServerProcess member(String... wrapper) throws IOException {
    List<String> command = new ArrayList<>(List.of(wrapper));
    command.addAll(Servers.underTest());
    servers.addAll(ServerProcess.cluster(1, command, folder, List.of()));
    return servers.get(servers.size() - 1);
  }

  private ProgramRunner.Result run(String... line) throws Exception {
    Path output = Files.createTempFile(folder, "out", "");
    return ProgramRunner.run(List.of(line), folder, output, "", WaitLimit.MAX);
  }

  private String succeed(String... line) throws Exception {
    ProgramRunner.Result result = run(line);
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }

  private static void writeAndDefragment(ServerProcess member) {
    try (EtcdClient client = new EtcdClient(member.endpoint())) {
      client.call(EtcdClient.PUT, GrpcCalls.putRequest("k", "v"));
      client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    }
  }

  @Test
  void runsWhereAllWritableVolumesAreNoexec() throws Exception {
    Programs.require("unshare");
    assumeTrue(run("unshare", "-rm", "true").exit() == 0, "missing namespaces: unshare failed");
    String noexec =
        "mount --bind -o noexec $0 $0 && QUORATE_JAVA_OPTS=-Djava.io.tmpdir=$0 exec \"$@\"";
    ServerProcess member = member("unshare", "-rm", "sh", "-c", noexec, folder.toString());
    member.start();
    writeAndDefragment(member);
    member.terminate();
    succeed(
        "unshare",
        "-rm",
        "sh",
        "-c",
        noexec,
        folder.toString(),
        LAUNCHER,
        "utl",
        "verify",
        member.dataDir().toString());
  }

  /** Like NFS, libfuse keeps a deleted file under a hidden name while it is open. */
  @Test
  void deletesAFormerStoreLaterIfItIsStillOpen() throws Exception {
    Programs.require("bindfs");
    ServerProcess member = member();
    String data = Files.createDirectory(member.dataDir()).toString();
    Path backing = Files.createDirectory(folder.resolve("backing"));
    assumeTrue(run("bindfs", backing.toString(), data).exit() == 0, "missing fuse: bindfs failed");
    try {
      member.start();
      writeAndDefragment(member);
      writeAndDefragment(member);
      try (EtcdClient client = new EtcdClient(member.endpoint())) {
        await()
            .untilAsserted(() -> {
              client.call(EtcdClient.PUT, BulkData.put("k", 200_000));
              assertThat(backing.resolve("member/store").toFile().listFiles(File::isDirectory))
                  .hasSize(1);
            });
      }
      member.terminate();
      member.start();
    } finally {
      member.close();
      run("umount", "-l", data);
    }
  }

  @Test
  void flagsForOtherProgramsDoNoHarmAndAnAgentLoads() throws Exception {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
    manifest
        .getMainAttributes()
        .putValue(
            "Class-Path",
            Agent.class.getProtectionDomain().getCodeSource().getLocation().toString());
    Path jar = folder.resolve("agent.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    String flags =
        "-XX:+UseParallelGC -Xms512m -Xmx2g -XX:MaxPermSize=1g -XX:+AggressiveHeap"
            + " -Djava.security.manager=allow -XX:+AutoCreateSharedArchive";
    Path mark = folder.resolve("mark");
    ServerProcess member =
        member("env", "JAVA_TOOL_OPTIONS=%s -javaagent:%s=%s".formatted(flags, jar, mark));
    member.start();
    assertThat(mark).hasContent("loaded");
    for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      String variable = name + "=" + flags;
      succeed("env", variable, LAUNCHER, "utl", "version");
      assertThat(
              succeed(
                  "env",
                  variable,
                  LAUNCHER,
                  "ctl",
                  "--endpoints",
                  member.endpoint(),
                  "lock",
                  "l",
                  "printenv",
                  name))
          .contains(flags);
    }
  }

  @ParameterizedTest
  @CsvSource({"INT, received signal", "QUIT, SIGQUIT: quit"})
  void endsOnASignalThatItsShellIgnores(String signal, String line) throws Exception {
    ServerProcess member = member("sh", "-c", "trap '' INT QUIT; exec \"$@\"", "sh");
    member.start();
    String pid = Long.toString(member.pid());
    Path java = Path.of("/proc", pid, "exe").toRealPath();
    assertThat(
            succeed(
                java.resolveSibling("jcmd").toString(),
                "-J-Dsun.tools.attach.attachTimeout=60000",
                pid,
                "Thread.print"))
        .contains("\"main\"");
    writeAndDefragment(member);
    await()
        .pollInterval(Duration.ofSeconds(4))
        .pollDelay(Duration.ZERO)
        .until(
            () -> !member.isAlive() || run("sh", "-c", "kill -" + signal + " " + pid).exit() != 0);
    assertThat(member.logFile()).content().contains(line);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void startsWithinFewGibibytesOfAddresses(int gibibytes) throws IOException {
    ServerProcess member =
        member("sh", "-c", "ulimit -v %d; exec \"$@\"".formatted(gibibytes << 20), "sh");
    member.start();
    writeAndDefragment(member);
  }

  @Test
  void namesAnAddressSpaceThatIsTooSmall() throws Exception {
    assertThat(run("sh", "-c", "ulimit -v 1000000; exec \"$0\" serve --help", LAUNCHER).output())
        .startsWith("quorate: ulimit -v (LimitAS in systemd) allows 976 MiB")
        .hasLineCount(1);
  }

  @Test
  void jarNamesTheCommandThatRunsAMember() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    assertThat(
            run(java, "-jar", Path.of("target/dist/quorate.jar").toAbsolutePath().toString())
                .output())
        .endsWith(LAUNCHER + " serve\n");
  }
}
