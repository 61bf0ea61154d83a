package io.quorate.chaos.nemesis;

import static io.quorate.chaos.nemesis.OperatorActions.await;

import io.quorate.client.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;

/** The leases that the isolation of their holders lets expire. */
public record ShortLeases(Set<Long> ids, long deadlineNanos) {
  /** A fault does not wait for leases with a longer TTL. */
  public static final Duration TTL_MAX = Duration.ofSeconds(30);

  /** How long after its TTL a lease may be revoked. */
  private static final Duration REVOKED_WITHIN = Duration.ofSeconds(3);

  private static final Duration POLL_EVERY = Duration.ofMillis(250);

  /** The maximum number of leases that a fault waits for. */
  private static final int LEASES_MAX = 1_000;

  /** Lists them, right after their holders were cut off. */
  static ShortLeases of(FaultContext context, Random random, LongPredicate isCutOff)
      throws IOException {
    long deadline = System.nanoTime() + TTL_MAX.plus(REVOKED_WITHIN).toNanos();
    Set<Long> leases = new HashSet<>();
    try (Client client = OperatorActions.clientOf(context, context.leaderEndpoint(random))) {
      for (long id :
          await(client.leases().list()).stream()
              .filter(isCutOff::test)
              .limit(LEASES_MAX)
              .toList()) {
        if (await(client.leases().timeToLive(id, false)).granted().compareTo(TTL_MAX) <= 0) {
          leases.add(id);
        }
      }
    }
    return new ShortLeases(leases, deadline);
  }

  /** Returns how many have expired by the deadline or the end of the run. */
  int awaitExpiry(FaultContext context, Random random) throws IOException, InterruptedException {
    Set<Long> alive = new HashSet<>(ids);
    try (Client client = OperatorActions.clientOf(context, context.leaderEndpoint(random))) {
      do {
        context.sleep(POLL_EVERY);
        alive.retainAll(Set.copyOf(await(client.leases().list())));
      } while (!alive.isEmpty()
          && System.nanoTime() - deadlineNanos < 0
          && context.stopped().getCount() > 0);
    }
    return ids.size() - alive.size();
  }
}
