package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsSettings;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.tools.bench.BenchPlan.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A new cluster on this machine, and what its members have used. Its log has only errors. */
final class MeasuredCluster implements AutoCloseable {
  /** The address of all members. */
  static final String HOST = "127.0.0.1";

  private static final Duration LISTEN_WITHIN = Duration.ofMinutes(3);
  private static final Duration STOP_WITHIN = Duration.ofSeconds(20);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 5;
  private static final long QUOTA_BYTES = 8L << 30;
  private static final int LOG_LINES_SHOWN_MAX = 5;
  private static final String ANONYMOUS = "RssAnon:";

  private final List<Process> members = new ArrayList<>();
  private final List<Endpoint> endpoints = new ArrayList<>();
  private final String name;
  private final Path folder;
  private final Path log;
  private final Optional<ServerCertificate> certificate;

  /**
   * Starts the members, and returns at once.
   *
   * @param server the server to start
   * @param count the number of members
   * @param folder a new folder for data and log
   * @param certificate the certificate for TLS; empty without TLS
   */
  MeasuredCluster(Server server, int count, Path folder, Optional<ServerCertificate> certificate)
      throws IOException {
    this.name = server.name();
    this.folder = folder;
    this.log = Files.createDirectories(folder).resolve("log");
    this.certificate = certificate;
    List<Integer> ports = FreePorts.find(2 * count);
    boolean isTls = certificate.isPresent();
    List<String> initialCluster = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      endpoints.add(new Endpoint(isTls, HOST, ports.get(i)));
      initialCluster.add("m" + i + "=" + new Endpoint(isTls, HOST, ports.get(count + i)));
    }
    try {
      for (int i = 0; i < count; i++) {
        String peerUrl = new Endpoint(isTls, HOST, ports.get(count + i)).toString();
        List<String> line = new ArrayList<>(server.command());
        line.add("--name=m" + i);
        line.add("--data-dir=" + folder.resolve("m" + i));
        line.add("--listen-client-urls=" + endpoints.get(i));
        line.add("--advertise-client-urls=" + endpoints.get(i));
        line.add("--listen-peer-urls=" + peerUrl);
        line.add("--initial-advertise-peer-urls=" + peerUrl);
        line.add("--initial-cluster=" + String.join(",", initialCluster));
        line.add("--quota-backend-bytes=" + QUOTA_BYTES);
        line.add("--log-level=error");
        certificate.ifPresent(each -> line.addAll(each.memberFlags()));
        members.add(launch(line));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private Process launch(List<String> line) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    // Flags of the user's own members, which would win over the defaults.
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    Process member = builder.start();
    member.getOutputStream().close();
    return member;
  }

  /** Waits until all members accept connections. */
  void awaitListening() throws IOException {
    long deadline = System.nanoTime() + LISTEN_WITHIN.toNanos();
    for (int i = 0; i < members.size(); i++) {
      while (!isListening(endpoints.get(i))) {
        if (System.nanoTime() > deadline) {
          throw failure("does not listen within " + LISTEN_WITHIN.toSeconds() + " s");
        }
        if (hasEnded(members.get(i), POLL_MILLIS)) {
          throw failure("ended with status " + members.get(i).exitValue());
        }
      }
    }
  }

  private static boolean isListening(Endpoint endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean hasEnded(Process member, long millis) throws IOException {
    try {
      return member.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private IOException failure(String what) throws IOException {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      List<String> all = lines.toList();
      List<String> last = all.subList(Math.max(0, all.size() - LOG_LINES_SHOWN_MAX), all.size());
      String output = last.isEmpty() ? "" : "; its output ends with:\n" + String.join("\n", last);
      return new IOException("a member of " + name + " " + what + output);
    }
  }

  /** Returns the folder with its data. */
  Path folder() {
    return folder;
  }

  /** Returns the settings of a client for each member. */
  List<ChannelSettings> clientSettings() {
    TlsSettings tls =
        certificate.map(ServerCertificate::clientSettings).orElse(TlsSettings.DEFAULT);
    ChannelSettings.Timeouts timeouts = new ChannelSettings.Timeouts(CALL_TIMEOUT, CALL_TIMEOUT);
    return endpoints.stream()
        .map(each -> new ChannelSettings(List.of(each), tls, Optional.empty(), timeouts, false, 1))
        .toList();
  }

  /** Returns the CPU time of all members so far in seconds; NaN if the system does not tell. */
  double cpuSeconds() {
    return members.stream()
        .mapToDouble(
            each ->
                each.info().totalCpuDuration().map(cpu -> cpu.toNanos() / 1e9).orElse(Double.NaN))
        .sum();
  }

  /** Returns the anonymous memory of all members in MiB; NaN if the system does not tell. */
  double anonymousMebibytes() throws IOException {
    double kibibytes = 0;
    for (Process member : members) {
      Path status = Path.of("/proc", Long.toString(member.pid()), "status");
      if (!Files.exists(status)) {
        return Double.NaN;
      }
      for (String line : Files.readAllLines(status)) {
        if (line.startsWith(ANONYMOUS)) {
          kibibytes += Long.parseLong(line.substring(ANONYMOUS.length()).strip().split(" ", 2)[0]);
        }
      }
    }
    return kibibytes / 1024;
  }

  /** Stops all members, and kills those that do not stop in time. */
  @Override
  public void close() {
    members.forEach(Process::destroy);
    for (Process member : members) {
      try {
        if (!member.waitFor(STOP_WITHIN.toMillis(), TimeUnit.MILLISECONDS)) {
          member.destroyForcibly().waitFor();
        }
      } catch (InterruptedException e) {
        member.destroyForcibly();
        Thread.currentThread().interrupt();
      }
    }
  }
}
