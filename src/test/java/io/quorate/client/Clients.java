package io.quorate.client;

import io.quorate.client.wire.transport.Transport;

/** Creates clients for the simulator. */
public final class Clients {
  private Clients() {}

  public static Client on(Transport transport) {
    return new Client(transport);
  }
}
