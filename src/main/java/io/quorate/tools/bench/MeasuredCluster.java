package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import io.quorate.client.wire.TlsSettings;
import io.quorate.net.tls.MutualTls;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.platform.process.MemberProgram.Placement;
import io.quorate.platform.process.MemberProgram.Urls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A new cluster on this machine, and what its members have used. Its log has only errors. Another
 * thread may close it at any time.
 */
final class MeasuredCluster implements AutoCloseable {
  /** The address of all members. */
  static final String HOST = "127.0.0.1";

  private static final Duration STOP_WITHIN = Duration.ofSeconds(20);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
  private static final long QUOTA_BYTES = 8L << 30;

  private final Map<Integer, ManagedProcess> members = new TreeMap<>();
  private final List<Endpoint> endpoints = new ArrayList<>();
  private final List<String> peerUrls = new ArrayList<>();
  private final Server server;
  private final int count;
  private final Path folder;
  private final Path log;
  private final Optional<MutualTls> certificate;
  private boolean isClosed;

  /**
   * Starts the members, and returns at once.
   *
   * @param count the number of members; ports are chosen for one more, the {@link #spare}
   * @param folder a new folder for data and log
   * @param certificate the certificate for TLS; empty without TLS
   */
  MeasuredCluster(Server server, int count, Path folder, Optional<MutualTls> certificate)
      throws IOException {
    this.server = server;
    this.count = count;
    this.folder = folder;
    this.log = Files.createDirectories(folder).resolve("log");
    this.certificate = certificate;
    List<Integer> ports = FreePorts.find(2 * (count + 1));
    for (int i = 0; i <= count; i++) {
      endpoints.add(new Endpoint(certificate.isPresent(), HOST, ports.get(2 * i)));
      peerUrls.add(new Endpoint(certificate.isPresent(), HOST, ports.get(2 * i + 1)).toString());
    }
    try {
      for (int i = 0; i < count; i++) {
        launch(i);
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** The number of the member that may join the cluster later. */
  int spare() {
    return count;
  }

  String peerUrl(int member) {
    return peerUrls.get(member);
  }

  /** Starts a member that does not run, and returns at once. */
  synchronized void launch(int member) throws IOException {
    if (isClosed) {
      throw new IOException("the run was stopped");
    }
    List<String> cluster = new ArrayList<>();
    for (int i = 0; i < Math.max(count, member + 1); i++) {
      cluster.add("m" + i + "=" + peerUrl(i));
    }
    String endpoint = endpoints.get(member).toString();
    Placement at =
        new Placement(
            "m" + member,
            dataDir(member),
            new Urls(endpoint, endpoint),
            new Urls(peerUrl(member), peerUrl(member)),
            String.join(",", cluster),
            member == spare() ? "existing" : "new");
    List<String> flags =
        new ArrayList<>(List.of("--quota-backend-bytes=" + QUOTA_BYTES, "--log-level=error"));
    certificate.ifPresent(each -> flags.addAll(each.memberFlags()));
    flags.addAll(server.flags());
    ManagedProcess process = new ManagedProcess("a member of " + server.name(), log, STOP_WITHIN);
    process.launch(server.program().member(at, flags));
    members.put(member, process);
  }

  private Path dataDir(int member) {
    return folder.resolve("m" + member);
  }

  /** Kills a member with SIGKILL, and waits for its exit. */
  synchronized void kill(int member) throws IOException {
    process(member).kill();
    members.remove(member);
  }

  private ManagedProcess process(int member) {
    return Objects.requireNonNull(members.get(member));
  }

  /** Waits until every member but the spare has answered a linearizable read. */
  void awaitAnswers(Load.Observer observer) throws IOException {
    for (int i = 0; i < count; i++) {
      awaitListening(i, observer);
    }
    try (Connections connections = new Connections(clientSettings(), count)) {
      for (int i = 0; i < count; i++) {
        Load.await(Loads.read(connections.of(i).channel()), observer);
      }
    }
  }

  /** Waits until a member accepts connections. */
  void awaitListening(int member, Load.Observer observer) throws IOException {
    Duration within = Duration.ofSeconds(observer.secondsMax());
    process(member).await("listening", within, () -> isListening(endpoints.get(member)));
  }

  private static boolean isListening(Endpoint endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the folder with its data. */
  Path folder() {
    return folder;
  }

  Server server() {
    return server;
  }

  /** Returns the settings of a client for each member but the spare. */
  List<ChannelSettings> clientSettings() {
    return IntStream.range(0, count).mapToObj(i -> clientSettings(i, CALL_TIMEOUT)).toList();
  }

  /** Returns the settings of a client of one member. */
  ChannelSettings clientSettings(int member, Duration timeout) {
    TlsSettings tls = certificate.map(MeasuredCluster::tls).orElse(TlsSettings.DEFAULT);
    ChannelSettings.Timeouts timeouts = new ChannelSettings.Timeouts(timeout, timeout);
    return new ChannelSettings(List.of(endpoints.get(member)), tls, Optional.empty(), timeouts);
  }

  private static TlsSettings tls(MutualTls files) {
    var identity = Optional.of(new TlsFiles.Identity(files.certificate(), files.key()));
    return new TlsFiles(Optional.of(files.authority()), identity, Optional.empty(), true)
        .settings();
  }

  /** Returns the flags with which a tool reaches the first member. */
  List<String> toolFlags() {
    List<String> flags = new ArrayList<>(List.of("--endpoints=" + endpoints.get(0)));
    certificate.ifPresent(each -> flags.addAll(each.clientFlags()));
    return flags;
  }

  /** Returns the CPU time of all members so far in seconds; NaN if the system does not tell. */
  double cpuSeconds() {
    return members.values().stream()
        .map(each -> each.process().info().totalCpuDuration())
        .mapToDouble(cpu -> cpu.map(time -> time.toNanos() / 1e9).orElse(Double.NaN))
        .sum();
  }

  /** Returns the anonymous memory of all members in MiB; NaN if the system does not tell. */
  double anonymousMebibytes() throws IOException {
    double mebibytes = 0;
    for (ManagedProcess member : members.values()) {
      mebibytes += mebibytes(Path.of("/proc", Long.toString(member.pid()), "status"), "RssAnon:");
    }
    return mebibytes;
  }

  /**
   * Returns the MiB that the whole machine has written to its disks so far; NaN if the system does
   * not tell. The count of a process would include unchanged parts of the folios that it dirties.
   */
  static double writtenMebibytes() throws IOException {
    return mebibytes(Path.of("/proc/vmstat"), "pgpgout ");
  }

  /**
   * Reads a number of KiB that follows {@code name} in a file of the kernel; NaN if it has none.
   */
  private static double mebibytes(Path file, String name) throws IOException {
    if (!Files.exists(file)) {
      return Double.NaN;
    }
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name))
        .mapToDouble(
            line -> Long.parseLong(line.substring(name.length()).strip().split(" ", 2)[0]) / 1024.0)
        .findFirst()
        .orElse(Double.NaN);
  }

  /** Returns the size of the first member's store in MiB. Its status counts uncompressed bytes. */
  double storeMebibytes() throws IOException {
    return Files.size(dataDir(0).resolve("member/snap/db")) / (double) (1 << 20);
  }

  /** Stops all members, and kills those that do not stop in time. */
  @Override
  public synchronized void close() {
    isClosed = true;
    members.values().stream().map(ManagedProcess::stop).toList().forEach(CompletableFuture::join);
  }
}
