package io.quorate.client.manual;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.Client;
import io.quorate.client.micrometer.ClientMetrics;

public class MeteredClient {
  public static Client open(String endpoints, MeterRegistry registry) {
    ClientMetrics metrics = new ClientMetrics(registry);
    Client client = Client.at(endpoints).listener(metrics).open();
    metrics.monitor(client);
    return client;
  }
}
