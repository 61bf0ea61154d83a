package io.quorate.client.wire;

import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.SystemError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class DialFailureTest {
  @Test
  void saysInPlainWordsThatAMemberIsDeadOrFrozen() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      String dead = "http://127.0.0.1:" + FreePorts.find(1).get(0);
      String frozen = "http://127.0.0.1:" + silent.getLocalPort();
      String expected = "%s: %s; %s: it accepts connections but does not answer";
      try (Client client = Client.at(dead, frozen).open()) {
        await()
            .until(
                () -> client.connectionState().detail(),
                expected.formatted(dead, SystemError.ECONNREFUSED.text(), frozen)::equals);
      }
    }
  }
}
