package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.flow.Timers;
import io.quorate.client.wire.ClientFuture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The part of a session's lease that one claim uses. Releasing it deletes the keys that were
 * written through it, even if a write is still in flight. Thread-safe, but writes must not overlap.
 */
final class LeaseShare {
  private final SessionLease owner;
  private final String id;
  private final ClientFuture<LeaseState.Lost> lost = new ClientFuture<>();
  // Guarded by this. Whether each key in use may have been written.
  private final Map<Bytes, Boolean> keys = new HashMap<>();
  private CompletionStage<?> lastWrite = CompletableFuture.completedFuture(null);
  private @Nullable CompletableFuture<Void> released;

  LeaseShare(SessionLease owner, String id) {
    this.owner = owner;
    this.id = id;
  }

  /** Differs from that of every other share, and begins with the lease id in hexadecimal. */
  String id() {
    return id;
  }

  Lease lease() {
    return owner.lease();
  }

  boolean isHeld() {
    return !lost.isDone() && lease().isHeld();
  }

  /** Completes when the lease is lost, or this share is released. Never fails. */
  CompletionStage<LeaseState.Lost> lost() {
    return lost.copy();
  }

  void lose(LeaseState.Lost how) {
    lost.complete(how);
  }

  /** Sends {@code txn}, which attaches {@code key} to the lease if its comparisons are true. */
  CompletionStage<TxnResult> write(Bytes key, Txn txn) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    synchronized (this) {
      if (released != null) {
        return CompletableFuture.failedFuture(new RecipeException.Lost(releasedState()));
      } else if (!owner.use(key, this)) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("key " + key + " is already in use in this session"));
      }
      keys.putIfAbsent(key, false);
      lastWrite = written;
    }
    RecipeFuture<TxnResult> result = new RecipeFuture<>(() -> {});
    owner
        .client()
        .txn(txn)
        .whenComplete((response, failure) -> {
          if (failure instanceof ClientException.Ambiguous) {
            owner.onUnknownOutcome(key);
          }
          synchronized (this) {
            keys.merge(key, failure == null && response.succeeded(), Boolean::logicalOr);
          }
          written.complete(null);
          result.settle(response, failure);
        });
    return result;
  }

  /** The caller has deleted {@code key}, so the release need not. */
  synchronized void onDeleted(Bytes key) {
    keys.replace(key, false);
  }

  /** Deletes the keys. If no member can be reached, they expire with the lease. */
  CompletionStage<Void> release() {
    if (!owner.isShared()) {
      return lease().revoke();
    }
    RecipeFuture<Void> deleted = new RecipeFuture<>(() -> {});
    CompletionStage<?> write;
    synchronized (this) {
      if (released != null && !released.isCompletedExceptionally()) {
        return RecipeFuture.of(released.copy(), _ -> null);
      }
      released = deleted;
      write = lastWrite;
      keys.keySet().forEach(key -> owner.stopUsing(key, this));
    }
    lose(releasedState());
    write.thenCompose(_ -> deleteKeys()).whenComplete(deleted::settle);
    return RecipeFuture.of(deleted.copy(), _ -> null);
  }

  private CompletionStage<Void> deleteKeys() {
    List<Bytes> written;
    synchronized (this) {
      written =
          keys.keySet().stream()
              .filter(key -> keys.getOrDefault(key, false) || owner.isUncertain(key))
              .toList();
    }
    return Endings.all(written.stream().map(owner::delete).toList());
  }

  /** Loses the share now, and releases it after the time to live, so that its holder can stop. */
  void abandon() {
    if (owner.isShared()) {
      lose(releasedState());
      Timers.schedule(owner.ttl(), this::release);
    } else {
      lease().abandon();
    }
  }

  private static LeaseState.Lost releasedState() {
    return new LeaseState.Lost(LeaseState.Reason.RELEASED, "it was released");
  }
}
