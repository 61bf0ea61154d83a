package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.flow.Attempts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to be admitted by a {@link ContenderQueue}. It creates its key, and then waits for
 * the deletion of the keys before its own, until few enough are left. One step runs at a time, and
 * each first checks whether the attempt has ended: cancelled, timed out, or the claim lost.
 *
 * <p>A step whose outcome is unknown is repeated while the lease is held, which limits the number
 * of repetitions. Creating the key again has no effect: only this contender uses that key, and it
 * is written only if it does not exist.
 *
 * @param <T> the type of the result
 */
final class Contender<T> {
  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  private final ContenderQueue queue;
  private final Bytes value;
  private final boolean isBlocking;
  private final Function<Optional<Claim>, T> mapper;
  private final Consumer<KeyValue> onBlocked;
  private final RecipeFuture<T> result = new RecipeFuture<>(() -> {});
  private volatile @Nullable T handedOver;
  private volatile @Nullable CompletableFuture<Void> deletion;
  private volatile boolean isLeaving;
  private int failures;
  private boolean isBehindForeignKey;

  /** A blocking contender waits for its turn; any other leaves if it would have to wait. */
  Contender(
      ContenderQueue queue,
      Bytes value,
      boolean isBlocking,
      Function<Optional<Claim>, T> mapper,
      Consumer<KeyValue> onBlocked) {
    this.queue = queue;
    this.value = value;
    this.isBlocking = isBlocking;
    this.mapper = mapper;
    this.onBlocked = onBlocked;
  }

  /** Starts when {@code share} is granted, and releases it unless the result holds the claim. */
  RecipeFuture<T> start(CompletionStage<LeaseShare> share) {
    share.whenComplete((granted, failure) -> {
      if (failure != null) {
        fail(failure);
      } else {
        onGranted(granted);
      }
    });
    return result;
  }

  @SuppressWarnings("ReferenceEquality")
  private void onGranted(LeaseShare granted) {
    // The caller may end the future in any way, for example with orTimeout or completeOnTimeout.
    var _ =
        result.whenComplete((done, failure) -> {
          stopWaiting();
          if (done == null || done != handedOver) {
            // If no member can be reached, the lease expires without keep-alives.
            granted.release();
          }
        });
    granted.lost().thenAccept(how -> fail(new RecipeException.Lost(how)));
    createKey(granted);
  }

  /** Makes {@code call} in its turn, unless the attempt has ended by then. */
  private void scan(
      boolean isRead,
      Supplier<CompletionStage<TxnResult>> call,
      BiConsumer<TxnResult, Throwable> onEnd) {
    queue.scans().submit(isRead, () -> result.isDone() ? result : call.get().whenComplete(onEnd));
  }

  private void createKey(LeaseShare granted) {
    Bytes key = queue.key(granted);
    Txn create =
        queue
            .whenMayJoin(key, isBlocking)
            .then(Put.of(key, value).withLease(granted.lease().id()), queue.readFirst())
            .otherwise(Range.of(key), queue.readFirst());
    scan(
        false,
        () -> granted.write(key, create),
        (response, failure) -> {
          if (failure != null) {
            retry(failure, () -> createKey(granted));
          } else if (response.succeeded()) {
            onQueued(key, response.revision(), granted, response);
          } else {
            onNotCreated(granted, response);
          }
        });
  }

  /** An earlier attempt has created the key, or a contender that does not wait has rivals. */
  private void onNotCreated(LeaseShare granted, TxnResult response) {
    Optional<KeyValue> existing = response.range(0).first();
    if (existing.isPresent()) {
      onQueued(existing.get().key(), existing.get().createRevision(), granted, response);
    } else if (isBlocking) {
      fail(keyLost("the key was deleted"));
    } else {
      result.complete(mapper.apply(Optional.empty()));
    }
  }

  /** The key exists; {@code response} contains the first of its rivals. */
  private void onQueued(Bytes key, long fence, LeaseShare granted, TxnResult response) {
    Claim claim = Claim.watch(queue.client(), key, fence, granted, response.revision(), kv -> true);
    claim.lost().thenRun(() -> fail(claim.failure()));
    Optional<KeyValue> first = response.range(1).first().filter(kv -> kv.createRevision() < fence);
    if (first.isEmpty()) {
      acquire(claim);
    } else {
      noteBlocker(first.get());
      findPredecessors(claim);
    }
  }

  /** A key without a lease is no contender, so it explains the wait better than any later one. */
  private void noteBlocker(KeyValue blocker) {
    if (isBehindForeignKey) {
      return;
    }
    onBlocked.accept(blocker);
    isBehindForeignKey = blocker.lease() == 0;
    if (isBehindForeignKey) {
      LOG.log(
          System.Logger.Level.WARNING,
          "lock or election {0} is blocked by {1}; store no data under its name",
          queue.name(),
          RecipeException.describe(blocker));
    }
  }

  private void acquire(Claim claim) {
    if (!claim.isHeld()) {
      fail(claim.failure());
      return;
    }
    T held = mapper.apply(Optional.of(claim));
    handedOver = held;
    result.complete(held);
  }

  static RecipeException.Lost keyLost(String message) {
    return new RecipeException.Lost(new LeaseState.Lost(LeaseState.Reason.GONE, message));
  }

  /**
   * Reads the keys before the own one. The same transaction checks that the own key still exists.
   */
  private void findPredecessors(Claim claim) {
    scan(
        true,
        () -> queue.client().txn(queue.readPredecessors(claim)),
        (response, failure) -> {
          if (failure != null) {
            retry(failure, () -> findPredecessors(claim));
          } else if (!response.succeeded()) {
            claim.onGone();
          } else {
            onPredecessors(claim, response);
          }
        });
  }

  private void onPredecessors(Claim claim, TxnResult response) {
    Optional<RecipeException> mismatch = queue.mismatch(response);
    List<KeyValue> blockers = queue.blockers(response);
    if (mismatch.isPresent()) {
      leave(claim, () -> result.completeExceptionally(mismatch.get()));
    } else if (blockers.isEmpty()) {
      acquire(claim);
    } else if (isBlocking) {
      noteBlocker(blockers.getFirst());
      awaitDeletion(blockers, response.revision(), claim);
    } else {
      leave(claim, () -> result.complete(mapper.apply(Optional.empty())));
    }
  }

  /** Deletes the key before the result is known, or the caller's next request might find it. */
  private void leave(Claim claim, Runnable report) {
    isLeaving = true;
    claim.release().whenComplete((released, ignored) -> report.run());
  }

  private void awaitDeletion(List<KeyValue> blockers, long revision, Claim claim) {
    Set<Bytes> keys = blockers.stream().map(KeyValue::key).collect(Collectors.toSet());
    Watch watch = keys.size() == 1 ? Watch.of(blockers.get(0).key()) : Watch.of(queue.keys());
    CompletableFuture<Void> deleted =
        ChangeWatch.await(
            queue.client(),
            watch.at(revision + 1).without(Watch.Filter.PUTS),
            change -> keys.contains(change.key()));
    deletion = deleted;
    var _ =
        deleted.whenComplete((done, failure) -> {
          if (failure != null) {
            retry(failure, () -> findPredecessors(claim));
          } else {
            failures = 0;
            findPredecessors(claim);
          }
        });
    if (result.isDone()) {
      stopWaiting();
    }
  }

  private void stopWaiting() {
    CompletableFuture<Void> deleted = deletion;
    if (deleted != null) {
      deleted.cancel(false);
    }
  }

  private void retry(Throwable failure, Runnable step) {
    if (Attempts.isUnanswered(failure)) {
      Attempts.backOff(++failures, step);
    } else if (failure instanceof ClientException.Refused refused
        && refused.error().filter(EtcdError.LEASE_NOT_FOUND::equals).isPresent()) {
      fail(keyLost(EtcdError.LEASE_NOT_FOUND.text()));
    } else {
      fail(failure);
    }
  }

  private void fail(Throwable why) {
    if (!isLeaving) {
      result.completeExceptionally(why);
    }
  }
}
