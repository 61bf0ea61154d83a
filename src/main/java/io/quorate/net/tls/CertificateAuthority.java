package io.quorate.net.tls;

import io.quorate.net.x509.Pem;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A CA whose key exists only in this object. Its certificates expire with it. */
public final class CertificateAuthority {
  /** How far the clock of a host that checks a new certificate may be behind. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

  /** A certificate, its key and the certificate of its CA, in PEM. */
  public record Issued(String certificate, String key, String authority) {}

  private final Instant now = Instant.now();
  private final String name;
  private final Duration validity;
  private final KeyPair pair;
  private final String certificate;

  /** Creates a CA with a new key. */
  public CertificateAuthority(String commonName, Duration validity)
      throws GeneralSecurityException {
    this.name = commonName;
    this.validity = validity;
    this.pair = SelfSignedCertificate.newKeyPair();
    this.certificate = sign(commonName, pair, List.of());
  }

  /** Issues a certificate for a client, and for a server with the names and addresses given. */
  public Issued issue(String commonName, List<String> hosts) throws GeneralSecurityException {
    return issue(commonName, hosts, SelfSignedCertificate.newKeyPair());
  }

  /** Like {@link #issue(String, List)}, for the keys {@code subject}. */
  public Issued issue(String commonName, List<String> hosts, KeyPair subject)
      throws GeneralSecurityException {
    String key = Pem.encode("PRIVATE KEY", subject.getPrivate().getEncoded());
    return new Issued(sign(commonName, subject, hosts), key, certificate);
  }

  private String sign(String commonName, KeyPair subject, List<String> hosts)
      throws GeneralSecurityException {
    Instant begin = now.minus(CLOCK_SKEW_MAX);
    Instant end = now.plus(validity);
    return Pem.encode(
        "CERTIFICATE",
        SelfSignedCertificate.encode(
            "CN=" + name, pair, "CN=" + commonName, subject.getPublic(), hosts, begin, end));
  }
}
