package io.quorate.examples.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateMember;
import io.quorate.junit.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest(members = 3, scope = QuorateTest.Scope.METHOD)
class FailoverTest {
  @Test
  void valueOutlivesTheLeader(Quorate quorate, Client client) {
    client.blocking().put("counter", "1");
    QuorateMember leader = quorate.leader().orElseThrow();
    leader.kill();
    assertEquals("1", client.blocking().get("counter").orElseThrow().valueText());
    leader.start();
  }
}
