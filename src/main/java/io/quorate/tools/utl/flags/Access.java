package io.quorate.tools.utl.flags;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import java.nio.file.Path;
import java.util.List;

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
  /** The same for one endpoint. */
  public Access at(String endpoint) {
    return new Access(
        List.of(endpoint), requiresTls, authorities, certificate, key, user, password);
  }

  /**
   * A client that uses just these endpoints.
   *
   * @throws IllegalArgumentException if the flags contradict each other
   */
  public ClientBuilder builder() {
    boolean isTls = requiresTls || !authorities.isEmpty() || !certificate.isEmpty();
    ClientBuilder builder =
        Client.at(
                endpoints.stream()
                    .map(url -> isTls && !url.contains("://") ? "https://" + url : url)
                    .toList())
            .withoutMemberSync()
            .withoutConnectionLog();
    if (!authorities.isEmpty()) {
      builder = builder.trusting(Path.of(authorities));
    }
    if (certificate.isEmpty() != key.isEmpty()) {
      throw new IllegalArgumentException("--cert and --key must be set together");
    }
    if (!certificate.isEmpty()) {
      builder = builder.showing(Path.of(certificate), Path.of(key));
    }
    int colon = user.indexOf(':');
    if (colon >= 0 && password.isEmpty()) {
      builder = builder.user(user.substring(0, colon), user.substring(colon + 1));
    } else if (!user.isEmpty()) {
      builder = builder.user(user, password);
    }
    return builder;
  }
}
