package io.quorate.client.pekko;

import io.netty.util.NetUtil;
import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Operation;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The method {@code quorate} of Pekko Discovery. A lookup is one linearizable read of the keys that
 * {@link SelfRegistration} writes. It returns a target for each port that has the name and the
 * protocol of the lookup, where those are given. An instance without ports is a target without a
 * port, unless the lookup names one. Thread-safe; nothing blocks.
 */
public final class QuorateServiceDiscovery extends ServiceDiscovery {
  /** The configuration path of this method. */
  static final String PATH = "pekko.discovery.quorate";

  /** A lookup of a service with more keys fails, since a part of them would mislead. */
  private static final int INSTANCES_MAX = 10_000;

  private final Client client;
  private final String prefix;
  private final LoggingAdapter log;

  /** Called by Pekko's {@code Discovery}. */
  public QuorateServiceDiscovery(ExtendedActorSystem system) {
    this.client = SharedClient.of(system);
    this.prefix = system.settings().config().getString(PATH + ".prefix");
    this.log = Logging.getLogger(system, QuorateServiceDiscovery.class);
  }

  @Override
  public Future<Resolved> lookup(Lookup lookup, FiniteDuration resolveTimeout) {
    String keys = prefix + lookup.serviceName() + "/";
    Promise<Resolved> promise = Promise.apply();
    Range range = Range.prefix(keys).limit(INSTANCES_MAX);
    String timedOut = "cannot look up " + keys + ": timed out after " + resolveTimeout;
    Operation<RangeResult> read =
        Operation.throughOutages(
            client, "the lookup of " + Bytes.utf8(keys), () -> client.range(range));
    Driver.of(client)
        .run(() ->
            read.failAfter(
                Duration.ofNanos(resolveTimeout.toNanos()),
                () -> new DiscoveryTimeoutException(timedOut)));
    var _ =
        read.thenApply(found -> resolve(lookup, keys, found))
            .whenComplete((resolved, failure) -> {
              if (failure == null) {
                promise.success(resolved);
              } else {
                promise.failure(ClientException.unwrap(failure));
              }
            });
    return promise.future();
  }

  private Resolved resolve(Lookup lookup, String keys, RangeResult found) {
    if (found.more()) {
      throw new IllegalStateException(keys + " has more than " + INSTANCES_MAX + " keys");
    }
    List<ResolvedTarget> targets =
        found.kvs().stream()
            // Deeper keys belong to services whose names continue with a slash.
            .filter(kv -> kv.keyText().indexOf('/', keys.length()) < 0)
            .flatMap(kv -> instance(kv).stream())
            .flatMap(instance -> targets(instance, lookup))
            // A restarted instance has two keys until its old one expires.
            .distinct()
            .toList();
    return new Resolved(lookup.serviceName(), CollectionConverters.asScala(targets).toList());
  }

  private Optional<Instance> instance(KeyValue kv) {
    try {
      return Optional.of(Instance.parse(kv.valueText()));
    } catch (IllegalArgumentException e) {
      log.warning("ignoring the malformed instance {}: {}", kv.keyText(), e.getMessage());
      return Optional.empty();
    }
  }

  private static Stream<ResolvedTarget> targets(Instance instance, Lookup lookup) {
    if (instance.ports().isEmpty() && lookup.getPortName().isEmpty()) {
      return Stream.of(target(instance.host(), null));
    }
    return instance.ports().stream()
        .filter(port -> port.matches(lookup.getPortName(), lookup.getProtocol()))
        .map(port -> target(instance.host(), port.number()));
  }

  /** Only a literal has an address, since resolving a name would block. */
  private static ResolvedTarget target(String host, @Nullable Integer port) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return new ResolvedTarget(host, Option.<Object>apply(port), Option.apply(address));
  }
}
