package plain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateMember;
import io.quorate.junit.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest(members = 3, flags = "--auto-tls")
class EmbeddedTest {
  @Test
  void valueOutlivesTheLeader(Quorate quorate, Client client) {
    client.blocking().put("k", "v");
    QuorateMember leader = quorate.leader().orElseThrow();
    leader.kill();
    leader.start();
    assertEquals("v", client.blocking().get("k").orElseThrow().valueText());
  }
}
