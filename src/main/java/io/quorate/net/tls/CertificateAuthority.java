package io.quorate.net.tls;

import io.quorate.net.x509.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A CA whose key exists only in this object. Its certificates expire with it. */
public final class CertificateAuthority {
  /** How far the clock of a host that checks a new certificate may be behind. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

  private static final int RSA_BITS = 2048;

  /** A certificate, its key and the certificate of its CA, in PEM. */
  public record Issued(String certificate, String key, String authority) {
    /** Writes the three to files in {@code dir} that only their owner can read. */
    public MutualTls writeTo(Path dir, String name) throws IOException {
      return new MutualTls(
          SelfSignedCertificate.write(dir.resolve(name + ".crt"), certificate),
          SelfSignedCertificate.write(dir.resolve(name + ".key"), key),
          SelfSignedCertificate.write(dir.resolve(name + "-ca.crt"), authority));
    }
  }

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

  /** Like {@link #issue(String, List)}, with an RSA key such as kubeadm creates. */
  public Issued issueRsa(String commonName, List<String> hosts) throws GeneralSecurityException {
    KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
    rsa.initialize(RSA_BITS);
    return issue(commonName, hosts, rsa.generateKeyPair());
  }

  private Issued issue(String commonName, List<String> hosts, KeyPair subject)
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
