package io.quorate.examples.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Client;
import io.quorate.junit.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest
class CounterTest {
  @Test
  void readsWhatItWrote(Client client) {
    client.blocking().put("counter", "1");
    assertEquals("1", client.blocking().get("counter").orElseThrow().valueText());
  }
}
