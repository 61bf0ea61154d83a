package io.quorate.compat;

import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.testkit.EtcdClient;
import java.util.concurrent.CompletableFuture;

/**
 * The leases of events. Like kube-apiserver it uses a lease for all events of some seconds, so that
 * many end at once. Not thread-safe.
 */
final class EventLeases {
  /** The hour of Kubernetes, shortened so that events also end during a run. */
  private static final int EVENT_SECONDS = 120;

  private static final int REUSED_SECONDS = EVENT_SECONDS / 20;
  private static final long REUSED_NANOS = REUSED_SECONDS * 1_000_000_000L;
  private static final int EVENTS_MAX = 1000;

  private final RequestLatencies latencies;
  private CompletableFuture<Long> lease = CompletableFuture.completedFuture(0L);
  private long granted;
  private int events = EVENTS_MAX;

  EventLeases(RequestLatencies latencies) {
    this.latencies = latencies;
  }

  /** The lease of the next event. */
  CompletableFuture<Long> next(EtcdClient client, long due) {
    if (events >= EVENTS_MAX || due - granted > REUSED_NANOS) {
      LeaseGrantRequest grant =
          LeaseGrantRequest.newBuilder().setTTL(EVENT_SECONDS + REUSED_SECONDS).build();
      lease =
          latencies
              .measure("grant a lease", due, client.start(EtcdClient.LEASE_GRANT, grant))
              .thenApply(LeaseGrantResponse::getID)
              .toCompletableFuture();
      granted = due;
      events = 0;
    }
    events++;
    return lease;
  }
}
