package plain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.chaos.junit.Chaos;
import io.quorate.chaos.junit.ChaosTest;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.client.Client;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@ChaosTest(members = 1, faults = Kind.KILL_LEADER)
class UnderFaultsTest {
  @Test
  void valueOutlivesTheProcess(Chaos chaos) throws InterruptedException {
    try (Client client = Client.at(chaos.endpoints()).open()) {
      client.blocking().put("k", "v");
      chaos.awaitFaults(1, Duration.ofMinutes(2));
      chaos.rest();
      assertEquals("kill-leader", chaos.done().get(0).kind());
      assertEquals("v", client.blocking().get("k").orElseThrow().valueText());
    }
  }
}
