package io.quorate.client.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Further connections to one endpoint, for the streams that exceed its server's limit for one
 * connection. Each is a subchannel of its own, because a proxy may lead it to another member. Runs
 * on the first I/O thread of the client.
 */
final class Overflow {
  /** The most connections to one endpoint, including the first. */
  static final int CONNECTIONS_MAX = 64;

  /** The interval at which connections without streams are closed. */
  private static final long IDLE_MILLIS = 30_000;

  private final LoadBalancer balancer;
  private final Supplier<Subchannel> factory;
  private final List<Subchannel> subchannels = new ArrayList<>();

  Overflow(LoadBalancer balancer, Supplier<Subchannel> factory) {
    this.balancer = balancer;
    this.factory = factory;
  }

  /** The oldest ready subchannel with room, so that the newer ones become idle. */
  @Nullable Subchannel pick(Predicate<Subchannel> hasRoom) {
    return subchannels.stream()
        .filter(Subchannel::isReady)
        .filter(hasRoom)
        .findFirst()
        .orElse(null);
  }

  /** Dials a connection unless one is about to be ready. Returns false if none can follow. */
  boolean grow() {
    if (subchannels.stream().anyMatch(each -> !each.isReady())) {
      return true;
    }
    if (subchannels.size() + 1 >= CONNECTIONS_MAX) {
      return false;
    }
    Subchannel added = factory.get();
    subchannels.add(added);
    added.dial();
    closeWhenIdle(added);
    return true;
  }

  private void closeWhenIdle(Subchannel subchannel) {
    balancer.schedule(
        IDLE_MILLIS,
        () -> {
          if (subchannel.hasStreams()) {
            closeWhenIdle(subchannel);
          } else if (subchannels.remove(subchannel)) {
            subchannel.close();
          }
        });
  }

  void close() {
    List<Subchannel> all = List.copyOf(subchannels);
    subchannels.clear();
    all.forEach(Subchannel::close);
  }
}
