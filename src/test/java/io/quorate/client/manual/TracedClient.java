package io.quorate.client.manual;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.context.Context;
import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.opentelemetry.ClientTracing;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

public class TracedClient {
  public static Client open(String endpoints, OpenTelemetry openTelemetry) {
    return Client.at(endpoints).listener(new ClientTracing(openTelemetry, endpoints)).open();
  }

  public static CompletionStage<Optional<KeyValue>> putAndGet(Client client) {
    return client
        .put("greeting", "hello")
        .thenCompose(Context.current().wrapFunction(written -> client.get("greeting")));
  }
}
