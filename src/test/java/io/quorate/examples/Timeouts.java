package io.quorate.examples;

import static io.quorate.client.blocking.BlockingClient.await;

import io.quorate.client.Client;
import io.quorate.client.codec.Codec;
import io.quorate.client.codec.TypedClient;
import io.quorate.client.codec.TypedValue;
import java.time.Duration;

class Timeouts {
  static final Codec<Duration> DURATION = Codec.TEXT.map(Duration::toString, Duration::parse);

  /** Doubles a timeout; false if somebody else has changed it meanwhile. */
  static boolean relax(Client client, String key) {
    TypedClient<Duration> timeouts = client.typed(DURATION);
    TypedValue<Duration> seen = await(timeouts.get(key)).orElseThrow();
    return await(timeouts.compareAndSet(key, seen.modRevision(), seen.value().multipliedBy(2)));
  }
}
