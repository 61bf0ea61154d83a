package io.quorate.platform.metrics;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The standard process metrics of Prometheus clients, read from {@code /proc} so that no management
 * bean has to be loaded. Writes nothing on systems without {@code /proc}.
 */
public final class ProcessMetrics implements MetricsSource {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** {@code USER_HZ}: the same for all programs, whatever the frequency of the kernel's timer. */
  private static final long TICKS_PER_SECOND = 100;

  // Indexes in /proc/self/stat after the name of the program, which may contain spaces.
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;
  private static final int START_TICKS = 19;

  private static final Pattern FILES_MAX = Pattern.compile("Max open files +(\\d+)");
  private static final Pattern ADDRESSES_MAX = Pattern.compile("Max address space +(\\d+)");

  /** What Go's client shows without a limit. */
  private static final String UNLIMITED = "1.8446744073709552e+19";

  // The columns of IpExt in /proc/self/net/netstat, after its name.
  private static final String NETWORK = "IpExt: ";
  private static final String RECEIVED = "InOctets";
  private static final String SENT = "OutOctets";

  private final Path proc;

  /** The metrics of this process. */
  public ProcessMetrics() {
    this(Path.of("/proc"));
  }

  /**
   * @param proc the directory {@code /proc}
   */
  ProcessMetrics(Path proc) {
    this.proc = proc;
  }

  @Override
  public void writeTo(MetricsText page) {
    try {
      write(page);
    } catch (IOException | RuntimeException e) {
      // /proc is missing or unreadable; the other metrics are still useful.
      return;
    }
  }

  private void write(MetricsText page) throws IOException {
    String stat = Files.readString(proc.resolve("self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).trim().split(" ", -1);
    List<String> status = Files.readAllLines(proc.resolve("self/status"));
    String limits = Files.readString(proc.resolve("self/limits"));
    long filesMax = Long.parseLong(limit(limits, FILES_MAX, "0"));
    long files = count(proc.resolve("self/fd"));
    long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]);
    long startTicks = Long.parseLong(fields[START_TICKS]);
    long bootSeconds = find(Files.readAllLines(proc.resolve("stat")), "btime ");
    page.family("process_cpu_seconds_total", MetricsText.Type.COUNTER, "CPU time used, in seconds.")
        .sampleOfNanos("", ticks * (NANOS_PER_SECOND / TICKS_PER_SECOND));
    page.gauge("process_resident_memory_bytes", "Resident memory in bytes.", kib(status, "VmRSS:"));
    page.gauge("process_virtual_memory_bytes", "Virtual memory in bytes.", kib(status, "VmSize:"));
    page.family(
            "process_virtual_memory_max_bytes",
            MetricsText.Type.GAUGE,
            "Virtual memory limit in bytes.")
        .sample("", limit(limits, ADDRESSES_MAX, UNLIMITED));
    page.gauge("process_open_fds", "Open files.", files);
    page.gauge("process_max_fds", "Limit on open files.", filesMax);
    page.gauge("os_fd_used", "Open files.", files);
    page.gauge("os_fd_limit", "Limit on open files.", filesMax);
    page.family(
            "process_start_time_seconds",
            MetricsText.Type.GAUGE,
            "Start time of the process, as Unix time.")
        .sampleOfNanos(
            "",
            bootSeconds * NANOS_PER_SECOND + startTicks * (NANOS_PER_SECOND / TICKS_PER_SECOND));
    writeNetwork(page, Files.readAllLines(proc.resolve("self/net/netstat")));
  }

  /** As with etcd, the bytes are those of all processes in the same network namespace. */
  private static void writeNetwork(MetricsText page, List<String> netstat) {
    List<String[]> rows =
        netstat.stream()
            .filter(line -> line.startsWith(NETWORK))
            .map(line -> line.substring(NETWORK.length()).split(" ", -1))
            .toList();
    List<String> columns = List.of(rows.get(0));
    String[] values = rows.get(1);
    page.counter(
        "process_network_receive_bytes_total",
        "Bytes received by the network namespace.",
        Long.parseLong(values[columns.indexOf(RECEIVED)]));
    page.counter(
        "process_network_transmit_bytes_total",
        "Bytes sent by the network namespace.",
        Long.parseLong(values[columns.indexOf(SENT)]));
  }

  private static String limit(String limits, Pattern pattern, String none) {
    Matcher found = pattern.matcher(limits);
    return found.find() ? found.group(1) : none;
  }

  private static long kib(List<String> lines, String name) {
    return find(lines, name) * 1024;
  }

  /** The number after {@code name} in the line that begins with it. */
  private static long find(List<String> lines, String name) {
    for (String line : lines) {
      if (line.startsWith(name)) {
        String rest = line.substring(name.length()).toLowerCase(Locale.ROOT).replace("kb", "");
        return Long.parseLong(rest.trim());
      }
    }
    throw new IllegalStateException("missing in /proc: " + name);
  }

  private static long count(Path folder) throws IOException {
    long files = 0;
    try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
      for (Path ignored : all) {
        files++;
      }
    }
    return files;
  }
}
