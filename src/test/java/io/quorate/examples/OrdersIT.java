package io.quorate.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.chaos.junit.Chaos;
import io.quorate.chaos.junit.ChaosTest;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("java-client")
@ChaosTest
class OrdersIT {
  @Test
  @Timeout(300)
  void everyOrderThatWasTakenIsThere(Chaos chaos) throws InterruptedException {
    Set<String> taken = new HashSet<>();
    try (Client client = Client.at(chaos.endpoints()).open()) {
      for (int i = 0; chaos.done().size() < 3; i++) {
        String order = "orders/" + i;
        try {
          client.blocking().put(order, "taken");
          taken.add(order);
        } catch (ClientException unknown) {
          // The order may or may not exist.
        }
      }
      chaos.rest();
      for (KeyValue found : client.blocking().range(Range.prefix("orders/")).kvs()) {
        taken.remove(found.keyText());
      }
    }
    assertEquals(Set.of(), taken, "lost orders");
  }
}
