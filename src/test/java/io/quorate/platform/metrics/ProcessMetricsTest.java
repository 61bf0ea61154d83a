package io.quorate.platform.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.MetricsPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the metrics from a copy of {@code /proc}. */
class ProcessMetricsTest {
  @TempDir Path proc;

  private String page() {
    return MetricsPages.page(new ProcessMetrics(proc));
  }

  private void write(String file, String text) throws IOException {
    Path path = proc.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private void writeAll() throws IOException {
    write("stat", "cpu 1 2\nbtime 1700000000\nprocesses 5\n");
    write(
        "self/stat",
        "42 (a (b) c) S 1 42 42 0 -1 4194560 100 0 0 0 150 25 0 0 20 0 9 0 12345 1000 200 1\n");
    write("self/status", "Name:\ta\nVmSize:\t    2048 kB\nVmRSS:\t     100 kB\n");
    write(
        "self/limits",
        "Limit                     Soft Limit           Hard Limit           Units\n"
            + "Max open files            1024                 4096                 files\n"
            + "Max address space         unlimited            unlimited            bytes\n");
    write("self/net/netstat", "TcpExt: A\nTcpExt: 1\nIpExt: A InOctets OutOctets\nIpExt: 7 8 9\n");
    write("self/fd/0", "");
    write("self/fd/1", "");
  }

  @Test
  void readsProcFiles() throws IOException {
    writeAll();
    assertThat(page())
        .contains(
            "\nprocess_cpu_seconds_total 1.75\n",
            "\nprocess_resident_memory_bytes 102400\n",
            "\nprocess_virtual_memory_bytes 2097152\n",
            "\nprocess_open_fds 2\n",
            "\nos_fd_used 2\n",
            "\nprocess_max_fds 1024\n",
            "\nos_fd_limit 1024\n",
            "\nprocess_start_time_seconds 1700000123.45\n",
            "\nprocess_virtual_memory_max_bytes 1.8446744073709552e+19\n",
            "\nprocess_network_receive_bytes_total 8\n",
            "\nprocess_network_transmit_bytes_total 9\n");
  }

  @Test
  void writesNothingWithoutProc() {
    assertThat(page()).isEmpty();
  }

  @Test
  void writesNothingWhenProcIsMalformed() throws IOException {
    writeAll();
    write("self/stat", "x");
    assertThat(page()).isEmpty();
  }
}
