package io.quorate.client.wire;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * TLS as the flags of etcd's programs set it. Unlike {@link ClientBuilder}, they take settings that
 * contradict each other, and ignore what does not apply.
 *
 * @param trusted the PEM file of the trusted certificate authorities
 * @param identity the client certificate
 * @param serverName the name that certificates of members must have
 * @param verifies whether the certificates of members are verified at all
 */
public record TlsFiles(
    Optional<Path> trusted,
    Optional<Identity> identity,
    Optional<String> serverName,
    boolean verifies) {
  /** No flag is set. */
  public static final TlsFiles NONE =
      new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), true);

  /**
   * The PEM files of a client certificate.
   *
   * @param certificate the certificate chain
   * @param key the private key, not encrypted
   */
  public record Identity(Path certificate, Path key) {}

  /** Whether nothing is set, so that only endpoints with {@code https} need TLS. */
  public boolean isDefault() {
    return trusted.isEmpty() && identity.isEmpty() && serverName.isEmpty() && verifies;
  }

  /** The settings of a channel. */
  public TlsSettings settings() {
    return new TlsSettings(
        trusted.map(TlsSource::cas),
        identity.map(own -> TlsSource.identity(own.certificate(), own.key())),
        TlsSource.KeyAccess.NONE,
        serverName,
        verifies,
        Optional.empty());
  }

  /**
   * Configures a client of just {@code endpoints}, which logs nothing. As in etcd's client, the
   * first one decides whether TLS is used, and only those that agree with it are of use.
   */
  public ClientBuilder client(List<Endpoint> endpoints) {
    boolean isTls = !endpoints.isEmpty() && endpoints.get(0).isTls();
    ClientBuilder builder =
        Client.at(
                endpoints.stream()
                    .filter(endpoint -> endpoint.isTls() == isTls)
                    .map(Endpoint::toString)
                    .toList())
            .withoutMemberSync()
            .withoutRejoin()
            .withoutConnectionLog();
    if (!isTls) {
      return builder;
    }
    if (!verifies) {
      builder = builder.insecureSkipTlsVerify();
    } else if (trusted.isPresent()) {
      builder = builder.caCertificate(trusted.get());
    }
    if (identity.isPresent()) {
      builder = builder.clientCertificate(identity.get().certificate(), identity.get().key());
    }
    return serverName.isPresent() ? builder.serverName(serverName.get()) : builder;
  }
}
