package io.quorate.server;

import io.quorate.base.LogSanitizer;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The time until the certificates expire that a new connection would use. */
record CertificateMetrics(TlsContext clients, TlsContext peers) implements MetricsSource {
  /** The most certificates of one file; a bundle of CAs may have hundreds. */
  static final int CERTIFICATES_MAX = 16;

  @Override
  public void writeTo(MetricsText page) {
    page.family(
        "quorate_certificate_expiry_seconds",
        MetricsText.Type.GAUGE,
        "Time until a certificate expires; negative afterwards.");
    write(page, "server", clients.chain());
    write(page, "client", clients.clientChain());
    write(page, "client_ca", clients.trustedCas());
    write(page, "peer", peers.chain());
    write(page, "peer_client", peers.clientChain());
    write(page, "peer_ca", peers.trustedCas());
  }

  private static void write(MetricsText page, String use, List<X509Certificate> certificates) {
    long now = Instant.now().getEpochSecond();
    // A file may hold a certificate twice, and a page must not repeat a series.
    Set<String> written = new HashSet<>();
    for (X509Certificate each :
        certificates.stream().sorted(Comparator.comparing(CertificateMetrics::end)).toList()) {
      String serial = each.getSerialNumber().toString(16);
      String subject = LogSanitizer.sanitize(each.getSubjectX500Principal().getName());
      String labels = MetricsText.labels("serial", serial, "subject", subject, "use", use);
      if (written.size() < CERTIFICATES_MAX && written.add(labels)) {
        page.sample(labels, end(each).getEpochSecond() - now);
      }
    }
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }
}
