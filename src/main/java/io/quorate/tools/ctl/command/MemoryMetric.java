package io.quorate.tools.ctl.command;

import io.quorate.client.wire.ClientTls;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;

/** Reads the resident memory of a member from its metrics. */
final class MemoryMetric {
  private static final String NAME = "process_resident_memory_bytes ";
  private static final int WITHIN_MILLIS = 5_000;
  private static final int PAGE_BYTES_MAX = 16 << 20;

  private MemoryMetric() {}

  /**
   * Reads the memory in bytes.
   *
   * @throws CommandException if the member does not answer, or has no such metric
   */
  static double read(TlsFiles tls, String endpoint) {
    Endpoint member = Endpoint.parse(endpoint);
    String url = member + "/metrics";
    if (member.isUnix()) {
      throw new CommandException(Exit.ERROR, "cannot read metrics from the socket " + member);
    }
    try {
      // Unlike java.net.http, this takes a host name with an underscore.
      URLConnection connection =
          new URL(member.isTls() ? "https" : "http", member.host(), member.port(), "/metrics")
              .openConnection();
      connection.setConnectTimeout(WITHIN_MILLIS);
      connection.setReadTimeout(WITHIN_MILLIS);
      if (connection instanceof HttpsURLConnection https) {
        https.setSSLSocketFactory(
            new ClientTls(tls.settings()).context(member.host()).getSocketFactory());
      }
      try (InputStream page = connection.getInputStream()) {
        return new String(page.readNBytes(PAGE_BYTES_MAX), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith(NAME))
            .mapToDouble(line -> Double.parseDouble(line.substring(NAME.length())))
            .findFirst()
            .orElseThrow(() -> new CommandException(Exit.ERROR, "no such metric at " + url));
      }
    } catch (IOException e) {
      throw new CommandException(Exit.ERROR, url + ": " + e);
    }
  }
}
