package io.quorate.examples;

import io.quorate.client.Client;
import java.util.concurrent.CompletionStage;

class Greeting {
  static String greet(String... endpoints) {
    try (Client client = Client.at(endpoints).open()) {
      client.blocking().put("greeting", "hello");
      return client.blocking().get("greeting").orElseThrow().valueText();
    }
  }

  static CompletionStage<String> greetAsync(Client client) {
    return client
        .put("greeting", "hello")
        .thenCompose(written -> client.get("greeting"))
        .thenApply(found -> found.orElseThrow().valueText());
  }
}
