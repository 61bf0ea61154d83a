package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.client.flow.Attempts;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One lease of a {@link Session}, and the keys that its {@link LeaseShare shares} use.
 *
 * <p>A write whose outcome is unknown may take effect at any later time while the lease exists. Its
 * key would then block a lock without belonging to anybody. So such a key is watched from then on,
 * and deleted whenever it appears while no share uses it. Thread-safe.
 */
final class SessionLease {
  /** With more keys of unknown writes, the lease is given up, which fences them all. */
  static final int UNCERTAIN_KEYS_MAX = 1_024;

  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  private final Client client;
  private final Lease lease;
  private final Duration ttl;
  private final boolean isShared;
  private final Set<LeaseShare> shares = ConcurrentHashMap.newKeySet();
  private final Map<Bytes, LeaseShare> users = new ConcurrentHashMap<>();
  private final Set<Bytes> uncertain = ConcurrentHashMap.newKeySet();
  private final AtomicLong sharesMade = new AtomicLong();
  private volatile LeaseState.@Nullable Lost loss;
  private volatile boolean isAbandoned;

  SessionLease(Client client, Lease lease, Duration ttl, boolean isShared) {
    this.client = client;
    this.lease = lease;
    this.ttl = ttl;
    this.isShared = isShared;
    lease
        .lost()
        .thenAccept(how -> {
          loss = how;
          shares.forEach(share -> share.lose(how));
        });
  }

  Client client() {
    return client;
  }

  Lease lease() {
    return lease;
  }

  Duration ttl() {
    return ttl;
  }

  /** Whether other shares may use the lease. If not, a revocation releases the only one. */
  boolean isShared() {
    return isShared;
  }

  LeaseShare share() {
    String id = Long.toHexString(lease.id());
    LeaseShare share =
        new LeaseShare(this, isShared ? id + "-" + sharesMade.incrementAndGet() : id);
    shares.add(share);
    share.lost().thenRun(() -> shares.remove(share));
    LeaseState.Lost how = loss;
    if (how != null) {
      share.lose(how);
    }
    return share;
  }

  /** Returns false if another share uses {@code key}. */
  boolean use(Bytes key, LeaseShare share) {
    return users.computeIfAbsent(key, _ -> share).equals(share);
  }

  void stopUsing(Bytes key, LeaseShare share) {
    users.remove(key, share);
  }

  /** Whether a write of {@code key} had an unknown outcome. */
  boolean isUncertain(Bytes key) {
    return uncertain.contains(key);
  }

  void onUnknownOutcome(Bytes key) {
    if (!isShared || !uncertain.add(key)) {
      return;
    }
    if (uncertain.size() > UNCERTAIN_KEYS_MAX) {
      abandon(new RecipeException.Crowded(UNCERTAIN_KEYS_MAX));
      return;
    }
    Watcher watcher =
        client.watch(Watch.of(key).withList(), signal -> sweep(key, signal), this::abandon);
    lease.lost().thenRun(watcher::close);
  }

  private void sweep(Bytes key, WatchSignal signal) {
    Stream<KeyValue> seen =
        signal instanceof WatchSignal.Listing listing
            ? listing.kvs().stream()
            : signal.changes().stream().map(Change::kv);
    if (seen.anyMatch(kv -> kv.lease() == lease.id()) && !users.containsKey(key)) {
      delete(key);
    }
  }

  /** Deletes {@code key} if it has this lease. Retries while the lease is held. */
  CompletionStage<Void> delete(Bytes key) {
    Txn deletion =
        Txn.when(Compare.number(key, Compare.Field.LEASE, Compare.Is.EQUAL, lease.id()))
            .then(Delete.of(key));
    CompletableFuture<TxnResult> deleted = new CompletableFuture<>();
    Attempts.start(
        deleted,
        () -> client.txn(deletion),
        why -> Retries.isCurable(why) && lease.isHeld(),
        _ -> {});
    return deleted
        .whenComplete((_, why) -> {
          if (why != null) {
            abandon(why);
          }
        })
        .thenApply(_ -> null);
  }

  /** A key that cannot be deleted must not outlive its user, so all keys expire. */
  private void abandon(Throwable why) {
    if (lease.isHeld() && !(why instanceof ClientException.Closed)) {
      LOG.log(System.Logger.Level.WARNING, "a session cannot clean up, and loses its lease", why);
      isAbandoned = true;
      lease.abandon();
    }
  }

  /**
   * Ends a lost lease, which would otherwise keep its keys for another time to live after an
   * outage. An abandoned one expires, which gives its holders time to stop.
   */
  CompletionStage<Void> retire() {
    return isAbandoned ? CompletableFuture.completedFuture(null) : lease.revoke();
  }
}
