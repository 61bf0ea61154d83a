package io.quorate.examples;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.Put;
import java.time.Duration;

class Presence {
  /** Publishes an address until the lease is revoked or lost. */
  static Lease announce(Client client, String name, String address) {
    Lease lease = client.blocking().lease(Duration.ofSeconds(10));
    try {
      client.blocking().put(Put.of("services/" + name, address).withLease(lease.id()));
      return lease;
    } catch (ClientException e) {
      lease.revoke();
      throw e;
    }
  }
}
