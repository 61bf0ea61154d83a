package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Client;
import io.quorate.junit.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest
class WorkerTest {
  @Test
  void reportsTheGreetingAndTheWorkers(Client client) {
    client.blocking().put("flags/greeting", "good morning");
    try (Worker alice = new Worker(client, "alice")) {
      try (Worker bob = new Worker(client, "bob")) {
        assertEquals("good morning from bob, one of 2", bob.report());
      }
      alice.report();
      String latest = client.blocking().get("report/latest").orElseThrow().valueText();
      assertEquals("good morning from alice, one of 1", latest);
    }
  }
}
