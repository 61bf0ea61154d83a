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
   * Those of {@code endpoints} that a tool may use together: if one has TLS, only those with TLS.
   */
  public static List<Endpoint> usable(List<Endpoint> endpoints) {
    List<Endpoint> secure = endpoints.stream().filter(Endpoint::isTls).toList();
    return secure.isEmpty() ? endpoints : secure;
  }

  /** Configures a client of just the {@link #usable} endpoints, which logs nothing. */
  public ClientBuilder client(List<Endpoint> endpoints) {
    boolean isTls = endpoints.stream().anyMatch(Endpoint::isTls);
    ClientBuilder builder =
        Client.at(usable(endpoints).stream().map(Endpoint::toString).toList())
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
