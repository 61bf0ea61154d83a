package io.quorate.server.load;

import static java.util.stream.Collectors.joining;

import io.quorate.platform.files.FileTrees;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The processes of a setup, each with a small heap and few file descriptors. */
final class Cluster implements AutoCloseable {
  static final int DESCRIPTORS = 512;

  private static final int EXIT_SECONDS = 3;
  private static final String HEAP = System.getProperty("load.heap", "128m");
  private static final String BREAKER = System.getProperty("load.breaker", "off");
  private static final String LAUNCHER = System.getProperty("load.launcher", "");

  final List<Member> members = new ArrayList<>();
  private final List<ServerProcess> processes;
  private final Path folder;

  /** Creates the members in {@code folder}, which {@link #close} deletes. */
  Cluster(Plan.Setup setup, Path folder) throws IOException {
    this(setup, HEAP, List.of(), folder);
  }

  /** The same with another heap and further flags. */
  Cluster(Plan.Setup setup, String heap, List<String> more, Path folder) throws IOException {
    this.folder = folder;
    // The time-outs are long, so that a slow machine causes no election and ends no login.
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--heartbeat-interval=500",
                "--election-timeout=10000",
                "--auth-token-ttl=3600",
                "--bcrypt-cost=4"));
    flags.addAll(more);
    for (ServerProcess each :
        ServerProcess.cluster(setup.members(), command(heap), folder, flags)) {
      Path log = each.logFile().resolveSibling("audit.log");
      List<String> audit = List.of("--audit-log-path=" + log, "--audit-log-reads");
      members.add(new Member(setup.auditLog() ? each.withFlags(audit) : each));
    }
    processes = members.stream().map(member -> member.process).toList();
  }

  private static List<String> command(String heap) {
    String options = System.getenv().getOrDefault("QUORATE_JAVA_OPTS", "");
    List<String> command = new ArrayList<>();
    command.addAll(List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + " && exec env \"$@\"", "sh"));
    command.add("QUORATE_HEAP=" + heap);
    command.add("QUORATE_JAVA_OPTS=" + options + " -Dquorate.heap-breaker=" + BREAKER);
    command.addAll(LAUNCHER.isEmpty() ? Servers.underTest() : List.of(LAUNCHER, "serve"));
    return command;
  }

  void start() {
    ServerProcess.startAll(processes);
  }

  List<Integer> ports() {
    return processes.stream().map(ServerProcess::clientPort).toList();
  }

  boolean allRun() {
    return processes.stream().allMatch(ServerProcess::isAlive);
  }

  /** The state and the end of the log of each member. */
  String report() {
    // Clients notice an exit before the process is gone.
    CompletableFuture.anyOf(
            processes.stream()
                .map(each -> ProcessHandle.of(each.pid()).map(ProcessHandle::onExit))
                .map(exit -> exit.orElse(CompletableFuture.completedFuture(null)))
                .toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, EXIT_SECONDS, TimeUnit.SECONDS)
        .join();
    return processes.stream()
        .map(each -> each.name() + (each.isAlive() ? " runs; " : " has exited; ") + each.logTail())
        .collect(joining("\n"));
  }

  @Override
  public void close() throws IOException {
    processes.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
    processes.forEach(ServerProcess::close);
    FileTrees.delete(folder);
  }
}
