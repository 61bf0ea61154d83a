package io.quorate.net.x509;

import io.quorate.net.tls.TlsContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A row of {@link ChainTable}.
 *
 * @param name its name in the recorded outcomes
 * @param trusted the certificates in the CA file
 * @param shown the certificates in the handshake, the leaf first
 * @param revoked the certificates in the revocation list
 * @param host the host that a client dials to reach a server with this chain
 */
public record TestChain(
    String name,
    List<TestCertificate> trusted,
    List<TestCertificate> shown,
    List<TestCertificate> revoked,
    String host) {
  /** A chain without revocations, of a server at 127.0.0.1. */
  public static TestChain of(
      String name, List<TestCertificate> trusted, List<TestCertificate> shown) {
    return new TestChain(name, trusted, shown, List.of(), "127.0.0.1");
  }

  TestChain dialledByName() {
    return new TestChain(name, trusted, shown, revoked, "localhost");
  }

  TestChain revoking(TestCertificate certificate) {
    return new TestChain(name, trusted, shown, List.of(certificate), host);
  }

  /** Writes the certificates that are shown, and the key of the leaf, to {@code dir}. */
  public TlsContext.KeyFiles write(Path dir) throws IOException {
    Files.createDirectories(dir);
    byte[] key = shown.get(0).keys().getPrivate().getEncoded();
    return new TlsContext.KeyFiles(
        Files.writeString(dir.resolve("cert.pem"), pem(shown)),
        Files.writeString(dir.resolve("key.pem"), Pem.encode("PRIVATE KEY", key)));
  }

  /** The certificates in PEM. */
  public static String pem(List<TestCertificate> certificates) {
    return certificates.stream()
        .map(certificate -> Pem.encode("CERTIFICATE", certificate.encoded()))
        .collect(Collectors.joining());
  }
}
