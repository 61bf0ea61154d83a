package io.quorate.chaos.workload;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Fact.LeaseChange;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Keys with leases. Some leases are kept alive, some are abandoned and expire, and some are
 * revoked.
 */
final class LeaseWorkload implements Workload {
  private static final int LEASES_MAX = 8;
  private static final int TTL_SECONDS_MIN = 3;
  private static final int TTL_SECONDS_MORE = 6;

  private final RecordingClient client;
  private final RandomGenerator random;
  private final List<HeldLease> held = new ArrayList<>();
  private long count;

  private record HeldLease(Lease lease, String key) {}

  LeaseWorkload(RecordingClient client, RandomGenerator random) {
    this.client = client;
    this.random = random;
  }

  @Override
  public void step() {
    held.removeIf(each -> !each.lease().isHeld());
    if (held.isEmpty() || (held.size() < LEASES_MAX && random.nextInt(3) == 0)) {
      grant();
    } else if (random.nextInt(4) == 0) {
      abandonOrRevoke(held.remove(random.nextInt(held.size())));
    } else {
      HeldLease heldLease = held.get(random.nextInt(held.size()));
      client.invoke(Request.of(new Step.Read(heldLease.key())));
    }
  }

  private void grant() {
    Duration ttl = Duration.ofSeconds(TTL_SECONDS_MIN + random.nextInt(TTL_SECONDS_MORE));
    String key = "lease/" + client.name() + "." + count++;
    long askedAt = client.recorder().now();
    try {
      Lease lease = client.client().lease(ttl).toCompletableFuture().join();
      record(lease, key, LeaseChange.GRANTED, remainingNanos(ttl, askedAt));
      // The states of a lease never fail.
      var _ = Watcher.of(lease.states(), new LeaseListener(lease, key, askedAt), _ -> {});
      held.add(new HeldLease(lease, key));
      client.invoke(Request.of(new Step.Write(key, key, lease.id())));
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof ClientException)) {
        throw e;
      }
    }
  }

  /**
   * Returns how long the lease is sure to live from now on, if its time began after {@code since}.
   */
  private long remainingNanos(Duration ttl, long since) {
    return Math.max(0, ttl.toNanos() - (client.recorder().now() - since));
  }

  private void abandonOrRevoke(HeldLease heldLease) {
    record(heldLease.lease(), heldLease.key(), LeaseChange.ABANDONED, 0);
    if (random.nextBoolean()) {
      heldLease.lease().abandon();
    } else {
      // The result does not matter, since the lease expires at the latest.
      var _ = heldLease.lease().revoke();
    }
  }

  @Override
  public void close() {
    held.forEach(this::abandonOrRevoke);
    held.clear();
  }

  private void record(Lease lease, String key, LeaseChange what, long sureNanos) {
    HistoryRecorder recorder = client.recorder();
    recorder.record(new Fact.LeaseUpdate(recorder.now(), lease.id(), key, what, sureNanos));
  }

  /** Records the renewals and the loss of a lease. */
  private final class LeaseListener implements Consumer<LeaseState> {
    private final Lease lease;
    private final String key;

    /** The next renewal is sent after this time, so its TTL counts from no earlier. */
    private long askedAfter;

    LeaseListener(Lease lease, String key, long askedAt) {
      this.lease = lease;
      this.key = key;
      this.askedAfter = askedAt;
    }

    @Override
    public void accept(LeaseState state) {
      if (state instanceof LeaseState.Held renewed) {
        // The first state is the grant. The client requests each renewal after it has reported the
        // previous state.
        record(lease, key, LeaseChange.RENEWED, remainingNanos(renewed.ttl(), askedAfter));
        askedAfter = client.recorder().now();
      } else {
        record(lease, key, LeaseChange.LOST, 0);
      }
    }
  }
}
