package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.testkit.Stages;
import java.time.Duration;

/** What becomes of the client of a builder. */
final class Outcomes {
  private Outcomes() {}

  static void assertServed(ClientBuilder builder) {
    try (Client client = builder.callTimeout(WaitLimit.MAX).open()) {
      assertThat(Stages.get(client.put("k", "v")).revision()).isPositive();
    }
  }

  /** It opens, but its calls fail with a message that has all of {@code parts}. */
  static void assertUnavailable(ClientBuilder builder, String... parts) {
    try (Client client = builder.callTimeout(Duration.ofMillis(50)).open()) {
      awaitUnavailable(client, parts);
    }
  }

  static void awaitUnavailable(Client client, String... parts) {
    await()
        .untilAsserted(() ->
            assertThatThrownBy(() -> Stages.get(client.put("k", "v")))
                .hasMessageContaining("Unavailable")
                .hasMessageContainingAll(parts));
  }

  static void assertRefused(ClientBuilder builder, String message) {
    assertThatThrownBy(() -> builder.open().close())
        .isExactlyInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }
}
