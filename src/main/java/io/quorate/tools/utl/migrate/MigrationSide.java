package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.LongCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The source or the copy of a migration. Blocks.
 *
 * @param flag the flag that names it
 * @param client a client of all endpoints
 * @param builder configures a client of some endpoints
 */
record MigrationSide(
    String flag,
    Client client,
    List<String> endpoints,
    Function<List<String>, ClientBuilder> builder) {
  /** The TTL of the lease that tells two clusters apart; it is revoked at once. */
  private static final Duration PROBE_TTL = Duration.ofMinutes(1);

  /**
   * Checks that the endpoints of each side are one cluster, and that the sides are two. Clusters
   * with equal flags have equal ids, so a new lease of the copy must also appear at all of its
   * endpoints, and at none of the source.
   */
  static void check(MigrationSide from, MigrationSide to) {
    boolean sameId = from.clusterId() == to.clusterId();
    try (Client first = to.open(to.endpoints.get(0))) {
      long probe = result(first.leases().grant(PROBE_TTL));
      try {
        for (String endpoint : to.others()) {
          if (!to.hasLease(endpoint, probe)) {
            throw to.mixed(endpoint, "they do not share their leases");
          }
        }
        if (sameId && from.endpoints.stream().anyMatch(each -> from.hasLease(each, probe))) {
          throw ClusterCopy.failed("--from and --to name the same cluster");
        }
      } finally {
        result(first.leases().revoke(probe));
      }
    }
  }

  private Client open(String endpoint) {
    return builder.apply(List.of(endpoint)).open();
  }

  /**
   * The result of a call that reads the whole store. It is never sent twice for being slow, and
   * lasts as long as the cluster responds.
   */
  <T> T callPatiently(Function<Client, CompletionStage<T>> call) throws InterruptedException {
    Duration most = ClientBuilder.TIMEOUT_MAX;
    try (Client patient = builder.apply(endpoints).callTimeout(most).attemptTimeout(most).open()) {
      return LongCall.await(call.apply(patient), () -> client.range(ClusterCopy.REVISION));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ClientException known ? known : new CompletionException(e);
    } catch (TimeoutException e) {
      throw ClusterCopy.failed(flag + ": " + e.getMessage());
    }
  }

  private long clusterId() {
    long id = ask(endpoints.get(0), member -> result(member.cluster().id()));
    for (String endpoint : others()) {
      long other = ask(endpoint, member -> result(member.cluster().id()));
      if (other != id) {
        throw mixed(endpoint, "their cluster ids are %x and %x".formatted(id, other));
      }
    }
    return id;
  }

  private List<String> others() {
    return endpoints.subList(1, endpoints.size());
  }

  private boolean hasLease(String endpoint, long id) {
    return !ask(endpoint, member -> result(member.leases().timeToLive(id, false)))
        .granted()
        .isZero();
  }

  private <T> T ask(String endpoint, Function<Client, T> question) {
    try (Client member = open(endpoint)) {
      return question.apply(member);
    }
  }

  private CommandException mixed(String endpoint, String why) {
    return ClusterCopy.failed(
        "%s names two clusters, %s and %s: %s".formatted(flag, endpoints.get(0), endpoint, why));
  }
}
