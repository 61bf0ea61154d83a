package io.quorate.tools.utl.flags;

import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How a command reaches a cluster, as flags describe it. Empty texts stand for flags that were not
 * given.
 *
 * @param endpoints URLs of its members
 * @param requiresTls whether endpoints without a scheme use TLS even if no file is given
 * @param authorities PEM file with trusted CAs
 * @param certificate PEM file with the client certificate
 * @param key PEM file with its private key
 * @param user name of the user, perhaps with a colon and the password
 * @param password the password, if it is not part of {@code user}
 */
public record Access(
    List<String> endpoints,
    boolean requiresTls,
    String authorities,
    String certificate,
    String key,
    String user,
    String password) {
  /** The same for other endpoints. */
  public Access at(List<String> others) {
    return new Access(others, requiresTls, authorities, certificate, key, user, password);
  }

  /**
   * A client that uses just these endpoints.
   *
   * @throws IllegalArgumentException if the flags contradict each other
   */
  public ClientBuilder builder() {
    if (certificate.isEmpty() != key.isEmpty()) {
      throw new IllegalArgumentException("--cert and --key must be set together");
    }
    TlsFiles tls =
        new TlsFiles(
            authorities.isEmpty() ? Optional.empty() : Optional.of(Path.of(authorities)),
            certificate.isEmpty()
                ? Optional.empty()
                : Optional.of(new TlsFiles.Identity(Path.of(certificate), Path.of(key))),
            Optional.empty(),
            true);
    boolean isTls = requiresTls || !tls.isDefault();
    ClientBuilder builder =
        tls.client(endpoints.stream().map(url -> Endpoint.parse(url, isTls)).toList());
    int colon = user.indexOf(':');
    if (colon >= 0 && password.isEmpty()) {
      builder = builder.user(user.substring(0, colon), user.substring(colon + 1));
    } else if (!user.isEmpty()) {
      builder = builder.user(user, password);
    }
    return builder;
  }
}
