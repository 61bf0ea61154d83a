package io.quorate.server.soak;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A member with TLS, whose tables and histories fill within minutes. */
record Member(String name, Path home, List<Integer> ports) {
  private static final List<String> FLAGS =
      List.of(
          "--data-dir=data",
          "--heartbeat-interval=500",
          "--election-timeout=10000",
          "--peer-client-cert-auth",
          "--bcrypt-cost=4",
          "--auth-token-ttl=60",
          "--undo-retention=1m",
          "--warning-unary-request-duration=10s",
          "--metrics=extensive");

  static Member of(int number, Path folder) throws IOException {
    return new Member("m" + number, folder.resolve("m" + number), FreePorts.find(3));
  }

  String clientUrl() {
    return "https://127.0.0.1:" + ports.get(0);
  }

  String peerUrl() {
    return "https://127.0.0.1:" + ports.get(1);
  }

  private String metricsUrl() {
    return "http://127.0.0.1:" + ports.get(2);
  }

  ManagedProcess launch(List<Member> all, String state, Certificates tls) throws IOException {
    List<String> line = new ArrayList<>(Servers.underTest());
    line.addAll(FLAGS);
    line.addAll(
        List.of(
            "--name=" + name,
            "--listen-client-urls=" + clientUrl(),
            "--advertise-client-urls=" + clientUrl(),
            "--listen-peer-urls=" + peerUrl(),
            "--initial-advertise-peer-urls=" + peerUrl(),
            "--listen-metrics-urls=" + metricsUrl(),
            "--initial-cluster-state=" + state,
            "--initial-cluster="
                + String.join(",", all.stream().map(it -> it.name + "=" + it.peerUrl()).toList())));
    for (String prefix : List.of("--", "--peer-")) {
      line.add(prefix + "cert-file=" + tls.certificate);
      line.add(prefix + "key-file=" + tls.key);
      line.add(prefix + "trusted-ca-file=" + tls.trusted);
    }
    return Jvm.launch(home, line);
  }

  /** The value of each series. */
  Map<String, String> metrics() throws IOException {
    URLConnection page = URI.create(metricsUrl() + "/metrics").toURL().openConnection();
    page.setReadTimeout((int) Cluster.WAIT_MAX.toMillis());
    Map<String, String> series = new TreeMap<>();
    try (InputStream body = page.getInputStream()) {
      for (String line : new String(body.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        int space = line.lastIndexOf(' ');
        if (!line.startsWith("#") && space > 0) {
          series.put(line.substring(0, space), line.substring(space + 1));
        }
      }
    }
    return series;
  }

  static long value(Map<String, String> metrics, String series) {
    return (long) Double.parseDouble(Objects.requireNonNull(metrics.get(series), series));
  }
}
