package io.quorate.client.spring.example;

import io.quorate.client.KeyValue;
import io.quorate.client.blocking.BlockingClient;
import org.springframework.stereotype.Service;

@Service
class Greetings {
  private final BlockingClient client;

  Greetings(BlockingClient client) {
    this.client = client;
  }

  String greeting() {
    return client.get("greeting").map(KeyValue::valueText).orElse("hello");
  }
}
