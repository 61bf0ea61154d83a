package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import java.io.IOException;
import java.net.ServerSocket;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.Test;

@QuorateTest
class MainTest {
  @Test
  void nodeFindsItselfAndGreetsUnderTheLease(Quorate quorate, Client client) throws IOException {
    client.blocking().put("flags/greeting", "good morning");
    ActorTestKit kit = ActorTestKit.create("greetings", singleNode(quorate));
    try {
      LoggingTestKit.info("the singleton says good morning")
          .expect(kit.system(), () -> kit.spawn(Main.node()));
      assertEquals(1, client.blocking().count(Interval.prefix("pekko/leases/")));
    } finally {
      kit.shutdownTestKit();
    }
  }

  private static Config singleNode(Quorate quorate) throws IOException {
    String overrides =
        """
        quorate.client.endpoints = "%s"
        pekko.management.http.port = %d
        pekko.management.cluster.bootstrap.contact-point-discovery.required-contact-point-nr = 1
        pekko.actor.testkit.typed { filter-leeway = 2m, system-shutdown-default = 2m }
        """
            .formatted(quorate.endpoints().get(0), freePort());
    return ConfigFactory.load(
        ConfigFactory.parseString(overrides).withFallback(ConfigFactory.defaultApplication()));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
