package io.quorate.client.spring;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.Cluster;
import io.quorate.client.ConnectionState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports {@code UP} if a member responds that has a leader with a quorum, and otherwise {@code
 * DOWN} with the cause in the detail {@code error}. It reads the member list linearizably, which
 * needs no permission for any key.
 */
public final class QuorateHealthIndicator implements HealthIndicator {
  private final Client client;
  private final Duration timeout;

  /**
   * Creates an indicator whose checks block for at most {@code timeout}.
   *
   * @throws IllegalArgumentException if the timeout is not positive, or above {@link
   *     ClientBuilder#TIMEOUT_MAX}
   */
  public QuorateHealthIndicator(Client client, Duration timeout) {
    if (timeout.compareTo(Duration.ZERO) <= 0 || timeout.compareTo(ClientBuilder.TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "the timeout of the health indicator must be positive and at most "
              + ClientBuilder.TIMEOUT_MAX
              + ", not "
              + timeout);
    }
    this.client = client;
    this.timeout = timeout;
  }

  @Override
  public Health health() {
    CompletableFuture<List<Cluster.Member>> call = client.cluster().members().toCompletableFuture();
    try {
      int members = call.get(timeout.toNanos(), TimeUnit.NANOSECONDS).size();
      return Health.up().withDetail("members", members).build();
    } catch (ExecutionException e) {
      return down(String.valueOf(e.getCause()));
    } catch (TimeoutException e) {
      ConnectionState state = client.connectionState();
      String late = "no member with a leader responded within " + timeout.toMillis() + " ms";
      return down(state.detail().isEmpty() ? late : late + ": " + state.detail());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return down("the check was interrupted");
    } finally {
      call.cancel(false);
    }
  }

  private static Health down(String cause) {
    return Health.down().withDetail("error", cause).build();
  }
}
