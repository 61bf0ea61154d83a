package io.quorate.examples;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import java.nio.file.Path;

class Discovered {
  /** Finds the members in the records _etcd-client-ssl._tcp.example.com. */
  static ClientBuilder builder(Path trustStore, Path keyStore, char[] password) {
    return Client.discover("example.com")
        .trustStore(trustStore, password)
        .keyStore(keyStore, password);
  }
}
