package io.quorate.testkit;

import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A server in a child process with its own data directory and free loopback ports. It can be killed
 * and started again with the same arguments. Not thread-safe.
 *
 * <p>A start waits for the line {@code ready to serve client requests}. The output is appended to
 * {@code server.log} beside the data directory, and exceptions contain its last lines.
 */
public final class ServerProcess implements AutoCloseable {
  /** Flags for tests in which a member that stalls must not cause an election. */
  public static final List<String> STABLE_LEADER = List.of("--election-timeout=6000");

  private static final int LOG_LINES_SHOWN_MAX = 30;

  private final List<String> command;
  private final List<String> flags;
  private final Path folder;
  private final String name;
  private final int clientPort;
  private final int peerPort;
  private String cluster;
  private final ManagedProcess process;

  private ServerProcess(String name, List<String> command, List<String> flags, Path folder) {
    this(name, command, flags, folder, freePorts());
  }

  private ServerProcess(
      String name, List<String> command, List<String> flags, Path folder, List<Integer> ports) {
    this.name = name;
    this.command = command;
    this.flags = flags;
    this.folder = folder;
    this.clientPort = ports.get(0);
    this.peerPort = ports.get(1);
    this.process = new ManagedProcess(name, logFile(), WaitLimit.MAX);
    this.cluster = name + "=" + peerUrl();
  }

  /** Returns the same server with further flags, not started. The two must not run concurrently. */
  public ServerProcess withFlags(List<String> more) {
    List<String> all = new ArrayList<>(flags);
    all.addAll(more);
    return with(command, all);
  }

  /** Returns the same server with another program; otherwise like {@link #withFlags}. */
  public ServerProcess withCommand(List<String> other) {
    return with(other, flags);
  }

  private ServerProcess with(List<String> program, List<String> all) {
    ServerProcess other =
        new ServerProcess(name, program, all, folder, List.of(clientPort, peerPort));
    other.cluster = cluster;
    return other;
  }

  /**
   * Creates the members of an initial cluster without starting them. Start them together, since
   * none is ready without a majority.
   *
   * @param folder an existing folder for the folders of the members
   * @param flags further flags for all of them
   */
  public static List<ServerProcess> cluster(
      int members, List<String> command, Path folder, List<String> flags) throws IOException {
    List<ServerProcess> servers = new ArrayList<>();
    for (int i = 1; i <= members; i++) {
      Path own = Files.createDirectories(folder.resolve("m" + i));
      servers.add(new ServerProcess("m" + i, command, flags, own));
    }
    String all = String.join(",", servers.stream().map(server -> server.cluster).toList());
    servers.forEach(server -> server.cluster = all);
    return servers;
  }

  /**
   * Starts a server and waits until it is ready.
   *
   * @param command the program and its first arguments
   * @param folder an existing folder for the data directory and the log
   * @param flags further flags after those for name, data directory and URLs
   */
  public static ServerProcess start(List<String> command, Path folder, List<String> flags) {
    ServerProcess server = new ServerProcess("m0", command, List.copyOf(flags), folder);
    try {
      server.start();
      server.awaitStorageVersion();
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** Starts all {@code servers} that are not running, and waits until all are ready. */
  public static void startAll(List<ServerProcess> servers) {
    CompletableFuture.allOf(
            servers.stream()
                .filter(server -> !server.isAlive())
                .map(server -> Daemons.call("start", server::start))
                .toArray(CompletableFuture[]::new))
        .join();
    servers.forEach(ServerProcess::awaitStorageVersion);
  }

  /**
   * A new etcd cluster decides its cluster and storage versions only after it is ready, and reports
   * others until then. A server with TLS is not asked.
   */
  private void awaitStorageVersion() {
    if (!Servers.hasEtcd() || !Servers.etcd().equals(command) || clientUrl().startsWith("https:")) {
      return;
    }
    // Not by gRPC, since tests compare the metrics of calls with those of etcd.
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest version = HttpRequest.newBuilder(URI.create(clientUrl() + "/version")).build();
    String storage = "\"storage\":\"" + ClusterVersion.SUPPORTED.withPatch() + "\"";
    await("the storage version of etcd")
        .until(
            () -> http.send(version, HttpResponse.BodyHandlers.ofString()).body(),
            body -> body.contains(storage));
  }

  /** Starts the server; returns the time until it was ready. */
  public Duration start() {
    return start(WaitLimit.MAX);
  }

  /** Starts the server like {@link #start()}, with a time-out. */
  public Duration start(Duration within) {
    long begin = System.nanoTime();
    try {
      process.launch(new ProcessBuilder(commandLine()));
      process.awaitReady(within);
    } catch (IOException e) {
      throw failure(e);
    }
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  /** The program with all its arguments. */
  public List<String> commandLine() {
    List<String> line = new ArrayList<>(command);
    line.addAll(
        List.of(
            "--name", name,
            "--data-dir", dataDir().toString(),
            "--listen-client-urls", clientUrl(),
            "--advertise-client-urls", clientUrl(),
            "--listen-peer-urls", peerUrl(),
            "--initial-advertise-peer-urls", peerUrl(),
            "--initial-cluster", cluster));
    line.addAll(flags);
    return line;
  }

  /** Kills the server with SIGKILL and waits for its exit. */
  public void kill() {
    try {
      process.kill();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Stops the server with SIGTERM; returns the time until its exit. */
  public Duration terminate() {
    try {
      return process.terminate();
    } catch (IOException e) {
      kill();
      throw failure(e);
    }
  }

  /** Whether the process is running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** The pid of the running process. */
  public long pid() {
    return process.pid();
  }

  private IllegalStateException failure(IOException e) {
    String what = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    return new IllegalStateException(what + "\n" + logTail(), e);
  }

  public String name() {
    return name;
  }

  /** The value of {@code --initial-cluster}. */
  public String initialCluster() {
    return cluster;
  }

  public Path dataDir() {
    return folder.resolve("data");
  }

  public Path logFile() {
    return folder.resolve("server.log");
  }

  public int peerPort() {
    return peerPort;
  }

  public int clientPort() {
    return clientPort;
  }

  /** Host and port of the client URL. */
  public String endpoint() {
    return "127.0.0.1:" + clientPort;
  }

  public String clientUrl() {
    boolean isTls =
        flags.stream().anyMatch(flag -> flag.equals("--cert-file") || flag.equals("--auto-tls"));
    return (isTls ? "https://" : "http://") + endpoint();
  }

  public String peerUrl() {
    return "http://127.0.0.1:" + peerPort;
  }

  /** Waits until the log, with the output of all starts so far, contains {@code text}. */
  public void awaitLog(String text) {
    await(text).until(() -> Files.readString(logFile()).contains(text));
  }

  /** The last lines of the log, for failure messages. */
  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(logFile(), StandardCharsets.UTF_8);
      int from = Math.max(0, lines.size() - LOG_LINES_SHOWN_MAX);
      return "end of " + logFile() + ":\n" + String.join("\n", lines.subList(from, lines.size()));
    } catch (IOException e) {
      return "no log in " + logFile() + ": " + e.getMessage();
    }
  }

  /** The ends of the logs of {@code servers}. */
  public static String logTails(List<ServerProcess> servers) {
    StringBuilder logs = new StringBuilder();
    servers.forEach(server -> logs.append(server.endpoint()).append("\n").append(server.logTail()));
    return logs.toString();
  }

  /** Kills the server if it is running, and checks its log. The caller deletes the folder. */
  @Override
  public void close() {
    if (isAlive()) {
      kill();
    }
    InternalErrorCheck.assertNoneIn(logFile());
  }

  /** Free ports for clients and peers. */
  private static List<Integer> freePorts() {
    try {
      return FreePorts.find(2);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
