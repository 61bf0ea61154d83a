package io.quorate.net.x509;

import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Decides whom a handshake admits, for all ports and for the client, by the rules of etcd: the
 * certificate has a valid chain (see {@link ChainSearch}), is valid for the dialled host, has an
 * allowed name, and no certificate that is shown is revoked.
 *
 * @param cas the trusted CAs; empty to trust every certificate
 * @param revoked the serial numbers of revoked certificates
 * @param allowedCommonNames the allowed common names; empty allows all
 * @param allowedHostnames the certificate must be valid for one of them; empty allows all
 */
public record Verifier(
    Optional<TrustedCas> cas,
    Revocations revoked,
    List<String> allowedCommonNames,
    List<String> allowedHostnames) {
  /** The serial numbers of revoked certificates. */
  public interface Revocations {
    /** No certificate is revoked. */
    Revocations NONE = serial -> false;

    /** Whether {@code serial} is revoked; throws if that is not known. May block. */
    boolean contains(BigInteger serial) throws CertificateException;

    /** A value that stays equal for as long as the serial numbers do. May block. */
    default Object content() {
      return this;
    }
  }

  /**
   * A JDK context for one connection. A second one could resume the session of the first, and the
   * JDK would not verify it again.
   *
   * @param own what this side shows, if anything
   * @param dialledHost the host that a server's certificate must be valid for
   */
  public SSLContext context(Optional<Identity> own, String dialledHost) {
    return new VerifyingTrustManager(this, dialledHost).context(own);
  }

  /** Verifies what a client has shown, its own certificate first. */
  void verifyClient(List<X509Certificate> shown) throws CertificateException {
    if (cas.isPresent()) {
      ChainSearch.verify(shown, cas.get(), Usage.CLIENT, Instant.now());
      checkLists(shown);
    }
  }

  /** Verifies what the server at {@code host} has shown. */
  void verifyServer(List<X509Certificate> shown, String host) throws CertificateException {
    if (cas.isPresent()) {
      ChainSearch.verify(shown, cas.get(), Usage.SERVER, Instant.now());
      CertificateNames.of(shown.get(0)).check(host);
      checkLists(shown);
    }
  }

  private void checkLists(List<X509Certificate> shown) throws CertificateException {
    if (!allowedCommonNames.isEmpty()) {
      String name = CertificateNames.commonName(shown.get(0));
      if (!allowedCommonNames.contains(name)) {
        throw new CertificateException(
            "certificate has the common name "
                + CertificateNames.quoted(name)
                + ", but the allowed names are "
                + allowedCommonNames);
      }
    }
    if (!allowedHostnames.isEmpty()
        && allowedHostnames.stream().noneMatch(CertificateNames.of(shown.get(0))::isFor)) {
      throw new CertificateException(
          "certificate is not valid for any of the allowed hosts " + allowedHostnames);
    }
    for (X509Certificate certificate : shown) {
      if (revoked.contains(certificate.getSerialNumber())) {
        throw new CertificateException(
            "certificate serial " + certificate.getSerialNumber().toString(16) + " revoked");
      }
    }
  }
}
