package io.quorate.chaos.nemesis;

import static io.quorate.chaos.nemesis.OperatorActions.await;

import io.quorate.chaos.cluster.DirectedLink;
import io.quorate.chaos.cluster.Network;
import io.quorate.client.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;

/**
 * Cuts all clients off from a healthy cluster. Their last writes are applied without a response,
 * their leases expire, and their watches must resume on new connections.
 *
 * @param compacts whether the revisions that the clients miss are compacted
 */
record ClientIsolation(boolean compacts) implements FaultInjector {
  /** The fault does not wait for leases with a longer TTL. */
  private static final Duration TTL_MAX = Duration.ofSeconds(30);

  /** How long after its TTL a lease may be revoked. */
  private static final Duration REVOKED_WITHIN = Duration.ofSeconds(3);

  /** How long requests still arrive while their responses do not. */
  private static final Duration RESPONSES_LOST = Duration.ofMillis(1_500);

  private static final Duration POLL_EVERY = Duration.ofMillis(250);

  /** The maximum number of leases that the fault waits for. */
  private static final int LEASES_MAX = 1_000;

  @Override
  public ActiveFault inject(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    Network network = context.cluster().network();
    context.names().forEach(name -> network.block(name, DirectedLink.CLIENT));
    context.sleep(RESPONSES_LOST);
    context.names().forEach(name -> network.block(DirectedLink.CLIENT, name));
    long deadline = System.nanoTime() + TTL_MAX.plus(REVOKED_WITHIN).toNanos();
    Set<Long> leases = shortLeases(context, random);
    return new ActiveFault(
        context.names(),
        () -> {
          String seen = awaitExpiry(context, random, leases, deadline) + " leases expired";
          if (compacts) {
            seen += ", " + OperatorActions.awaitCompaction(context, random, 0).what();
          }
          // Otherwise the held responses and events would arrive after all.
          int connections = network.resetClients();
          network.heal();
          return Evidence.of(connections > 0, connections + " connections cut, " + seen);
        });
  }

  private static Set<Long> shortLeases(FaultContext context, Random random) throws IOException {
    Set<Long> leases = new HashSet<>();
    try (Client client = OperatorActions.clientOf(context, context.leaderEndpoint(random))) {
      for (long id : await(client.leases().list()).stream().limit(LEASES_MAX).toList()) {
        if (await(client.leases().timeToLive(id, false)).granted().compareTo(TTL_MAX) <= 0) {
          leases.add(id);
        }
      }
    }
    return leases;
  }

  /** Returns how many of the leases have expired by the deadline or the end of the run. */
  private static int awaitExpiry(
      FaultContext context, Random random, Set<Long> leases, long deadline)
      throws IOException, InterruptedException {
    Set<Long> alive = new HashSet<>(leases);
    try (Client client = OperatorActions.clientOf(context, context.leaderEndpoint(random))) {
      do {
        context.sleep(POLL_EVERY);
        alive.retainAll(Set.copyOf(await(client.leases().list())));
      } while (!alive.isEmpty()
          && System.nanoTime() - deadline < 0
          && context.stopped().getCount() > 0);
    }
    return leases.size() - alive.size();
  }
}
