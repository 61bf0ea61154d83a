package io.quorate.client.observability;

import io.quorate.client.Client;
import io.quorate.client.ConnectionState;

class Readiness {
  /** The body of a readiness endpoint. */
  static String describe(Client client) {
    ConnectionState state = client.connectionState();
    return state.status() == ConnectionState.Status.READY ? "ok" : state.detail();
  }
}
