package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.LeaseState.Reason;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.Trouble;
import io.quorate.client.recipe.RecipeException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a lease that one holder uses. When the holder ends, the keys that were written
 * through the share are deleted, even if a write is still in flight.
 */
public final class Share {
  private final SessionLease owner;
  private final Scope holder;
  private final String id;

  /** The keys that may exist, each with what else its release does. */
  private final Map<Bytes, List<Op>> keys = new LinkedHashMap<>();

  private @Nullable Scope lastWrite;
  private boolean hasReachedStore;
  private boolean isAbandoned;

  Share(SessionLease owner, Scope holder, String id) {
    this.owner = owner;
    this.holder = holder;
    this.id = id;
    holder.cleanUpWith(done -> {
      if (isAbandoned) {
        done.accept(null);
      } else {
        release(done);
      }
    });
  }

  /** Differs from that of every other share, and begins with the lease id in hexadecimal. */
  String id() {
    return id;
  }

  /** Thread-safe. */
  public Lease lease() {
    return owner.lease;
  }

  /** Lasts as long as this share. Thread-safe. */
  public Scope holder() {
    return holder;
  }

  /** Whether the holder goes on, and by the clock its lease cannot have expired. Thread-safe. */
  public boolean isHeld() {
    return holder.isOpen() && owner.lease.isHeld();
  }

  /** Why a share that is not held has ended. Thread-safe. */
  public LeaseState.Lost loss() {
    if (holder.isOpen()) {
      return SessionLease.UNRENEWED;
    }
    return switch (holder.cause()) {
      case null -> new LeaseState.Lost(Reason.RELEASED, "it was released");
      case RecipeException.Lost lost -> new LeaseState.Lost(lost.reason(), "" + lost.getMessage());
      case RecipeException.Closed why ->
          new LeaseState.Lost(Reason.RELEASED, "" + why.getMessage());
      case RecipeException.TimedOut why ->
          new LeaseState.Lost(Reason.RELEASED, "" + why.getMessage());
      case ClientException.Closed _ -> new LeaseState.Lost(Reason.CLOSED, "the client was closed");
      case Throwable refusal ->
          new LeaseState.Lost(Reason.UNRENEWED, "cannot watch its key: " + refusal.getMessage());
    };
  }

  static RuntimeException failureOf(LeaseState.Lost how) {
    return how.reason() == Reason.CLOSED
        ? new ClientException.Closed()
        : new RecipeException.Lost(how);
  }

  /** The failure of an operation whose key is gone. */
  public static RecipeException.Lost gone(String message) {
    return new RecipeException.Lost(new LeaseState.Lost(Reason.GONE, message));
  }

  Put put(Bytes key, Bytes value) {
    return Put.of(key, value).withLease(owner.lease.id());
  }

  /**
   * Sends {@code txn}, which attaches {@code key} to the lease if its comparisons are true, and
   * must be safe to repeat. The writes of a share must not overlap.
   *
   * @param onRelease runs with the deletion of the key
   */
  void write(Patience patience, Bytes key, List<Op> onRelease, Txn txn, Consumer<TxnResult> then) {
    holder.retry(patience, attempt -> send(attempt, key, onRelease, txn, then));
  }

  /** Makes this share the only user of {@code key}, which its release deletes. */
  void reserve(Bytes key) {
    if (!owner.use(key, this)) {
      throw new IllegalStateException("key " + key + " is already in use in this session");
    }
    keys.putIfAbsent(key, List.of());
  }

  /** The call belongs to the lease, since a release must wait for its outcome. */
  private void send(
      Scope attempt, Bytes key, List<Op> onRelease, Txn txn, Consumer<TxnResult> then) {
    boolean mayExist = keys.containsKey(key);
    reserve(key);
    keys.put(key, onRelease);
    Scope call = owner.scope.child(why -> onWriteFailed(attempt, key, mayExist, why));
    lastWrite = call;
    call.txn(
        txn,
        result -> {
          hasReachedStore = true;
          if (!result.succeeded() && !mayExist) {
            forget(key);
          }
          call.end();
          attempt.succeed(() -> then.accept(result));
        });
  }

  private void onWriteFailed(Scope attempt, Bytes key, boolean mayExist, Throwable why) {
    if (why instanceof ClientException.Ambiguous) {
      hasReachedStore = true;
      owner.suspect(key);
    } else if (!mayExist) {
      forget(key);
    }
    if (Trouble.of(why) == Trouble.LOSS) {
      owner.lose(new LeaseState.Lost(Reason.GONE, String.valueOf(why.getMessage())));
    }
    attempt.fail(why);
  }

  /** The key does not exist, so the release need not delete it. */
  void forget(Bytes key) {
    keys.remove(key);
    owner.stopUsing(key, this);
  }

  /** From now on, the release only deletes the key. */
  void releaseAlone(Bytes key) {
    keys.replace(key, List.of());
  }

  /** A holder that cannot see its key must not rely on it, but needs time to stop. */
  void abandon() {
    isAbandoned = true;
    owner.abandon(this);
  }

  void release(Consumer<@Nullable Throwable> done) {
    keys.keySet().forEach(key -> owner.stopUsing(key, this));
    // The end of the lease deletes the keys, but does nothing else.
    boolean isPlain = keys.values().stream().allMatch(List::isEmpty);
    if (lastWrite == null || !owner.scope.isOpen() || (isPlain && owner.isClosing())) {
      done.accept(null);
    } else {
      lastWrite.onEnd(_ -> deleteKeys(done));
    }
  }

  private void deleteKeys(Consumer<@Nullable Throwable> done) {
    if (keys.isEmpty() || !hasReachedStore) {
      done.accept(null);
      return;
    }
    List<Op> deletions = new ArrayList<>();
    keys.forEach((key, more) -> deletions.add(owner.deletion(key, more)));
    Scope deleting =
        owner.scope.child(why -> {
          if (!Trouble.isRequested(why)) {
            holder.log(Level.WARNING, "cannot delete its keys, and will try again", why);
            keys.keySet().forEach(owner::suspect);
          }
        });
    deleting.onEnd(done);
    Txn txn = deletions.size() == 1 ? (Txn) deletions.getFirst() : Txn.when().then(deletions);
    deleting.txn(Patience.OUTAGE_OR_FULL, txn, _ -> deleting.end());
  }
}
