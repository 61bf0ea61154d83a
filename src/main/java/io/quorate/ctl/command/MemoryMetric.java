package io.quorate.ctl.command;

import io.quorate.client.wire.ClientTls;
import io.quorate.client.wire.TlsSettings;
import io.quorate.ctl.text.CtlException;
import io.quorate.ctl.text.Exit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Reads the resident memory of a member from its metrics. */
final class MemoryMetric {
  private static final String NAME = "process_resident_memory_bytes ";
  private static final Duration WITHIN = Duration.ofSeconds(5);

  private MemoryMetric() {}

  /**
   * Reads the memory in bytes.
   *
   * @throws CtlException if the member does not answer, or has no such metric
   */
  static double read(TlsSettings tls, String endpoint) {
    URI url = URI.create((endpoint.contains("://") ? "" : "http://") + endpoint + "/metrics");
    try {
      HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(WITHIN);
      if ("https".equals(url.getScheme())) {
        client.sslContext(new ClientTls(tls).context(url.getHost()));
      }
      return client
          .build()
          .send(HttpRequest.newBuilder(url).timeout(WITHIN).build(), BodyHandlers.ofLines())
          .body()
          .filter(line -> line.startsWith(NAME))
          .mapToDouble(line -> Double.parseDouble(line.substring(NAME.length())))
          .findFirst()
          .orElseThrow(() -> new CtlException(Exit.ERROR, "no such metric at " + url));
    } catch (IOException e) {
      throw new CtlException(Exit.ERROR, url + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CtlException(Exit.INTERRUPTED, "interrupted");
    }
  }
}
