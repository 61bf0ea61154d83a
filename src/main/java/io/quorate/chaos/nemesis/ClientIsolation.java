package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.DirectedLink;
import io.quorate.chaos.cluster.Network;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;

/**
 * Cuts all clients off from a healthy cluster. Their last writes are applied without a response,
 * their leases expire, and their watches must resume on new connections.
 *
 * @param compacts whether the revisions that the clients miss are compacted
 */
record ClientIsolation(Application application, boolean compacts) implements FaultInjector {
  /** How long requests still arrive while their responses do not. */
  private static final Duration RESPONSES_LOST = Duration.ofMillis(1_500);

  @Override
  public ActiveFault inject(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    Network network = context.cluster().network();
    context.names().forEach(name -> network.block(name, DirectedLink.CLIENT));
    context.sleep(RESPONSES_LOST);
    context.names().forEach(name -> network.block(DirectedLink.CLIENT, name));
    boolean usesLeases = application.usesLeases();
    ShortLeases leases = ShortLeases.of(context, random, _ -> true);
    return new ActiveFault(
        context.names(),
        () -> {
          int expired = leases.awaitExpiry(context, random);
          String seen = expired + " leases expired";
          if (compacts) {
            seen += ", " + OperatorActions.awaitCompaction(context, random, 0).what();
          }
          // Otherwise the held responses and events would arrive after all.
          int connections = network.resetClients();
          network.heal();
          return Evidence.of(
              connections > 0 && (expired > 0 || !usesLeases),
              connections + " connections cut, " + seen);
        });
  }
}
