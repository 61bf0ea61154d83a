package io.quorate.examples;

import static io.quorate.client.blocking.BlockingClient.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import java.time.Duration;

class Leader {
  /** Whether the member at {@code endpoint} responds in time and says that it leads. */
  static boolean isAt(String endpoint, Duration within) {
    try (Client client = Client.at(endpoint).withoutMemberSync().callTimeout(within).open()) {
      return await(client.maintenance().status()).isLeader();
    } catch (ClientException.Unavailable e) {
      return false;
    }
  }
}
