package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.Network;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Cuts one instance of an application off in the middle of a write, while its rivals go on. Its
 * leases expire, and others take over its locks. Then its held requests arrive, like those of a
 * process that wakes up from a long pause.
 */
record InstanceIsolation(Application application) implements FaultInjector {
  /** How long the fault waits for a write of the chosen instance, and then for one of any. */
  private static final Duration WRITE_WITHIN = Duration.ofSeconds(2);

  /** The time in which the next holder of a lock gets to work. */
  private static final Duration TAKEOVER = Duration.ofSeconds(5);

  /** The time in which the held requests are delivered. */
  private static final Duration DELIVERY = Duration.ofMillis(2_500);

  @Override
  public ActiveFault inject(FaultContext context, Random random, Duration duration)
      throws IOException {
    Network network = context.cluster().network();
    List<String> instances = application.instances();
    String chosen = instances.get(random.nextInt(instances.size()));
    String victim =
        network
            .cutOffAtWrite(Set.of(chosen), WRITE_WITHIN)
            .or(() -> network.cutOffAtWrite(Set.copyOf(instances), WRITE_WITHIN))
            .orElse(chosen);
    network.setCutOff(victim, true);
    boolean usesLeases = application.usesLeases();
    ShortLeases leases = ShortLeases.of(context, random, lease -> application.owns(victim, lease));
    return new ActiveFault(
        List.of(victim),
        () -> {
          int expired = leases.awaitExpiry(context, random);
          int connections = network.reconnect(victim);
          context.sleep(TAKEOVER);
          int writes = network.deliverStale(victim);
          Thread.sleep(writes > 0 ? DELIVERY : Duration.ZERO);
          return Evidence.of(
              connections > 0 && (expired > 0 || !usesLeases),
              "%d connections cut, %d leases expired, %d writes arrived late"
                  .formatted(connections, expired, writes));
        });
  }
}
