package io.quorate.client.wire;

import io.quorate.client.wire.ChannelSettings.SrvQuery;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.net.dns.DnsException;
import io.quorate.net.dns.SrvClients;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives a load balancer the endpoints in DNS SRV records: at the start, and again while no member
 * is ready. At most one lookup is in flight. All else runs on the first I/O thread of the client.
 */
final class SrvResolver {
  private static final Backoff BACKOFF = new Backoff(500, 10_000);

  private final SrvQuery query;
  private final Dialer dialer;
  private final LoadBalancer balancer;
  private boolean requiresTls;
  private int lookups;

  SrvResolver(SrvQuery query, Dialer dialer, LoadBalancer balancer) {
    this.query = query;
    this.dialer = dialer;
    this.balancer = balancer;
    this.requiresTls = query.requiresTls();
  }

  /** Looks up the records if no member is ready, and repeats that until the client is closed. */
  void run() {
    boolean onlyTls = requiresTls;
    if (balancer.isClosed()) {
      return;
    }
    if (balancer.hasReadyMembers()) {
      lookups = 0;
      runLater();
    } else if (dialer.startLookup(() -> lookUp(onlyTls))) {
      lookups++;
    } else {
      runLater();
    }
  }

  private void runLater() {
    balancer.schedule(BACKOFF.delayMillis(lookups, balancer.random()), this::run);
  }

  /** Blocks. */
  private void lookUp(boolean onlyTls) {
    try {
      List<Endpoint> found =
          usable(
              SrvClients.findPreferringTls(query.domain(), query.service(), query.dns(), onlyTls));
      balancer.execute(() -> onFound(found));
    } catch (DnsException | RuntimeException e) {
      String why = "cannot discover the members of " + query.domain() + ": " + e.getMessage();
      balancer.execute(() -> balancer.onDiscoveryFailed(why));
    } finally {
      balancer.execute(this::runLater);
    }
  }

  private static List<Endpoint> usable(List<String> urls) throws DnsException {
    List<Endpoint> endpoints = new ArrayList<>();
    for (String url : urls) {
      try {
        endpoints.add(Endpoint.parse(url));
      } catch (IllegalArgumentException e) {
        // The target "." says that the service is not available (RFC 2782).
      }
    }
    if (endpoints.isEmpty()) {
      throw new DnsException("its SRV records name no host and port");
    }
    return endpoints.stream().distinct().toList();
  }

  private void onFound(List<Endpoint> found) {
    if (!balancer.hasReadyMembers()) {
      // Later answers must not talk the client out of TLS.
      requiresTls |= found.get(0).isTls();
      balancer.reconfigure(found);
    }
  }
}
