package io.quorate.examples;

import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;

class Tenants {
  /** Deletes every key of one tenant, and returns their number. */
  static long remove(Client client, long id) {
    Client tenant = client.namespace("tenants/" + id + "/");
    return tenant.blocking().delete(Delete.of(Interval.all())).deleted();
  }
}
