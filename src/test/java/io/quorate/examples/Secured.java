package io.quorate.examples;

import io.quorate.client.Client;
import java.nio.file.Path;

class Secured {
  static Client open(String endpoints, Path authority, Path certificate, Path key) {
    return Client.at(endpoints)
        .caCertificate(authority)
        .clientCertificate(certificate, key)
        .user("reports", "secret")
        .open();
  }
}
