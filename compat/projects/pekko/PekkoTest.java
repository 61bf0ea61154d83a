package pekko;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Client;
import io.quorate.junit.QuorateTest;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.Test;

@QuorateTest
class PekkoTest {
  @Test
  void memberRunsBesideAnActorSystem(Client client) {
    ActorSystem system = ActorSystem.create("application");
    try {
      client.blocking().put("k", system.name());
      assertEquals("application", client.blocking().get("k").orElseThrow().valueText());
    } finally {
      system.terminate();
    }
  }
}
