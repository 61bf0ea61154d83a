package io.quorate.server.login;

import io.quorate.core.auth.AuthInfo;
import io.quorate.net.x509.CertificateNames;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Login by the common name of the client certificate, with {@code --client-cert-auth}. It counts
 * only for requests without a token, and never for those of the JSON gateway, whose certificate
 * belongs to the server in etcd.
 */
public final class CertificateLogin {
  /** The metadata by which etcd recognizes requests of the gateway. */
  public static final String GATEWAY_HEADER = "grpcgateway-accept";

  /** Where the session keeps the name, since each request asks for it. */
  private static final String NAME = CertificateLogin.class.getName();

  private CertificateLogin() {}

  /**
   * Returns whom the certificate names, or null if the client has shown none.
   *
   * @param session the TLS session of the connection, after the handshake
   * @param revision the current revision of users and roles
   */
  public static @Nullable AuthInfo of(SSLSession session, long revision) {
    Object known = session.getValue(NAME);
    if (known instanceof String name) {
      return new AuthInfo(name, revision);
    }
    try {
      String name = CertificateNames.commonName((X509Certificate) session.getPeerCertificates()[0]);
      session.putValue(NAME, name);
      return new AuthInfo(name, revision);
    } catch (SSLPeerUnverifiedException e) {
      return null;
    } catch (CertificateException e) {
      throw new IllegalStateException("the handshake accepted a malformed certificate", e);
    }
  }
}
