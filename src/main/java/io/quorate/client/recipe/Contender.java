package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.wire.Backoff;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to reach the head of a {@link ContenderQueue}. It acquires a lease, creates the key,
 * and then waits for the deletion of the key before its own, until there is none. One step runs at
 * a time, and each first checks whether the attempt has ended: cancelled, timed out, or the lease
 * lost.
 *
 * <p>A step whose outcome is unknown is repeated while the lease is held, which limits the number
 * of repetitions. Creating the key again has no effect: only this contender uses that key, and it
 * is written only if it does not exist.
 *
 * @param <T> the type of the result
 */
final class Contender<T> {
  private static final Backoff RETRY_BACKOFF = new Backoff(20, 1_000);

  private final ContenderQueue queue;
  private final Bytes value;
  private final boolean isBlocking;
  private final Function<Optional<Claim>, T> mapper;
  private final RecipeFuture<T> result = new RecipeFuture<>(this::withdraw);
  private volatile @Nullable Lease lease;
  private volatile @Nullable PredecessorWatch predecessorWatch;
  private int failures;

  /**
   * A blocking contender waits for its turn; any other creates its key only if the queue is empty.
   */
  Contender(
      ContenderQueue queue, Bytes value, boolean isBlocking, Function<Optional<Claim>, T> mapper) {
    this.queue = queue;
    this.value = value;
    this.isBlocking = isBlocking;
    this.mapper = mapper;
  }

  RecipeFuture<T> start() {
    queue
        .client()
        .lease(queue.ttl())
        .whenComplete(
            (granted, failure) -> {
              if (failure != null) {
                fail(failure);
              } else {
                onGranted(granted);
              }
            });
    return result;
  }

  private void onGranted(Lease granted) {
    lease = granted;
    if (result.isDone()) {
      // Cancelled before the lease was granted, so it must be revoked now.
      withdraw();
      return;
    }
    granted.lost().thenAccept(how -> fail(new RecipeException.Lost(how)));
    createKey(granted);
  }

  private void createKey(Lease granted) {
    if (result.isDone()) {
      return;
    }
    Bytes key = queue.key(granted.id());
    queue
        .client()
        .txn(
            Txn.when(isBlocking ? Compare.absent(key) : queue.isEmpty())
                .then(Put.of(key, value).withLease(granted.id()), queue.readFirst())
                .otherwise(Range.of(key), queue.readFirst()))
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                retry(failure, () -> createKey(granted));
              } else if (response.succeeded()) {
                onQueued(new Claim(key, response.revision(), granted), response);
              } else {
                onKeyExists(response, granted);
              }
            });
  }

  /** The key was not created: an earlier attempt has created it, or the queue was not empty. */
  private void onKeyExists(TxnResult response, Lease granted) {
    Optional<KeyValue> existing = response.range(0).first();
    if (existing.isPresent()) {
      onQueued(new Claim(existing.get().key(), existing.get().createRevision(), granted), response);
    } else if (isBlocking) {
      fail(keyLost("the key was deleted"));
    } else {
      result.complete(mapper.apply(Optional.empty()));
      withdraw();
    }
  }

  /** The key exists; {@code response} contains the head of the queue. */
  private void onQueued(Claim claim, TxnResult response) {
    if (response.range(1).first().filter(kv -> kv.createRevision() != claim.fence()).isEmpty()) {
      acquire(claim);
    } else {
      findPredecessor(claim);
    }
  }

  private void acquire(Claim claim) {
    if (!result.complete(mapper.apply(Optional.of(claim)))) {
      withdraw();
    }
  }

  static RecipeException.Lost keyLost(String message) {
    return new RecipeException.Lost(new LeaseState.Lost(LeaseState.Reason.GONE, message));
  }

  /**
   * Reads the key before the own one. The same transaction checks that the own key still exists.
   */
  private void findPredecessor(Claim claim) {
    if (result.isDone()) {
      return;
    }
    queue
        .client()
        .txn(Txn.when(claim.guard()).then(queue.readPredecessor(claim.fence())))
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                retry(failure, () -> findPredecessor(claim));
              } else if (!response.succeeded()) {
                fail(keyLost("key " + claim.key() + " no longer exists"));
              } else if (response.range(0).first().isPresent()) {
                failures = 0;
                awaitDeletion(response.range(0).kvs().get(0).key(), response.revision(), claim);
              } else {
                acquire(claim);
              }
            });
  }

  private void awaitDeletion(Bytes predecessor, long revision, Claim claim) {
    PredecessorWatch watch = new PredecessorWatch(claim);
    predecessorWatch = watch;
    queue
        .client()
        .watch(Watch.of(predecessor).at(revision + 1).without(Watch.Filter.PUTS))
        .subscribe(watch);
    if (result.isDone()) {
      watch.cancel();
    }
  }

  private void retry(Throwable failure, Runnable step) {
    if (failure instanceof ClientException.Ambiguous
        || failure instanceof ClientException.Unavailable) {
      RecipeFuture.schedule(
          RETRY_BACKOFF.delayMillis(++failures, ThreadLocalRandom.current()), step);
    } else if (failure instanceof ClientException.Refused refused
        && refused.error().filter(EtcdError.LEASE_NOT_FOUND::equals).isPresent()) {
      fail(keyLost(EtcdError.LEASE_NOT_FOUND.text()));
    } else {
      fail(failure);
    }
  }

  private void fail(Throwable why) {
    if (result.completeExceptionally(why)) {
      withdraw();
    }
  }

  /** Removes everything that the contender has stored. */
  private void withdraw() {
    PredecessorWatch watch = predecessorWatch;
    if (watch != null) {
      watch.cancel();
    }
    Lease granted = lease;
    if (granted != null) {
      // If no member can be reached, the lease expires without keep-alives.
      granted.revoke();
    }
  }

  /** Waits for the deletion of the previous key. */
  private final class PredecessorWatch extends WatchSubscriber {
    private final Claim claim;

    PredecessorWatch(Claim claim) {
      this.claim = claim;
    }

    @Override
    public void onNext(WatchSignal signal) {
      if (signal instanceof WatchSignal.Changes && !isCancelled()) {
        cancel();
        findPredecessor(claim);
      }
    }

    @Override
    public void onError(Throwable why) {
      if (!isCancelled()) {
        cancel();
        if (why instanceof ClientException.Compacted) {
          findPredecessor(claim);
        } else {
          retry(why, () -> findPredecessor(claim));
        }
      }
    }

    @Override
    public void onComplete() {
      onError(new ClientException.Unavailable("the watch ended"));
    }
  }
}
