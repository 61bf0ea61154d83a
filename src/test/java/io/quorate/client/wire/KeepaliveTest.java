package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.VirtualClock;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.testkit.Stages;
import io.quorate.testkit.StoreFixture;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Pings on a connection whose only exchange is the quiet stream of the health service. */
class KeepaliveTest extends StoreFixture {
  private final VirtualClock clock = new VirtualClock();

  @Test
  void keepsAQuietConnectionOnlyWhileItsServerAnswersPings() {
    try (Http2FaultProxy proxy = new Http2FaultProxy(Endpoint.parse(endpoint()).port());
        Client client = clock.open(Client.at(proxy.endpoint()).withoutMemberSync())) {
      Stages.get(client.get("k"));
      clock.advance(client, Duration.ofSeconds(1));
      // The check at 15 s is the first after 10 s of silence. Its ping is answered before the call.
      clock.advance(Duration.ofSeconds(14));
      Stages.get(client.get("k"));
      proxy.setMode(Http2FaultProxy.Mode.HOLD);
      assertThat(clock.advanceUntil(() -> client.connectionState().status() != Status.READY))
          .isEqualTo(Duration.ofSeconds(10 + 3));
      assertThat(client.connectionState().detail()).endsWith("it does not respond to pings");
    }
  }
}
