package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.LeaseState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A distributed lock, shared by all programs that use the same name and granted in the order of
 * their requests. Compatible with {@code Mutex} of etcd's {@code client/v3/concurrency} and with
 * {@code etcdctl lock}: the key of a holder is the name, a slash and its lease id in hexadecimal.
 *
 * <p>A distributed lock cannot stop a program that was suspended and still believes that it holds
 * the lock. Protect a write to the store with a {@link io.quorate.client.Txn} and {@link
 * Held#guard()}. For any other resource, pass {@link Held#fence()} as a fencing token: the resource
 * must reject a token that is smaller than the greatest it has seen.
 *
 * <p>Each acquisition has its own lease, which the client keeps alive. Failed requests are retried
 * as long as that lease is held. The lock is not reentrant: two acquisitions by one program also
 * exclude each other.
 */
public final class Mutex {
  private final ContenderQueue queue;

  private Mutex(ContenderQueue queue) {
    this.queue = queue;
  }

  /**
   * The lock with this name. Sends no request.
   *
   * @param name the name, not empty, in UTF-8
   * @param ttl how long a dead holder or waiting program blocks others; rounded up to seconds
   */
  public static Mutex of(Client client, String name, Duration ttl) {
    return new Mutex(new ContenderQueue(client, name, ttl));
  }

  /**
   * Acquires the lock, and waits for it without a time limit. Cancel the stage to leave the queue.
   * After a cancellation or failure the key is deleted; if no member can be reached, it expires
   * after the time to live.
   *
   * @return fails with {@link RecipeException.Lost} if the lease is lost or the key is deleted
   *     meanwhile, and with {@link io.quorate.client.ClientException} if a member refuses
   */
  public CompletionStage<Held> acquire() {
    return queue.join(Bytes.EMPTY, Held::new);
  }

  /**
   * As {@link #acquire()}, but fails with {@link RecipeException.TimedOut} after {@code within}.
   */
  public CompletionStage<Held> acquire(Duration within) {
    return queue
        .join(Bytes.EMPTY, Held::new)
        .failAfter(
            within, () -> new RecipeException.TimedOut("acquiring lock " + queue.name(), within));
  }

  /**
   * Acquires the lock if nobody holds it or waits for it. Does not wait for others, and fails as
   * {@link #acquire()}.
   */
  public CompletionStage<Optional<Held>> tryAcquire() {
    return queue.tryJoin(Bytes.EMPTY, Held::new);
  }

  /** An acquired lock, until it is released or lost. */
  public static final class Held {
    private final Claim claim;

    Held(Claim claim) {
      this.claim = claim;
    }

    /** The key of the holder. */
    public Bytes key() {
      return claim.key();
    }

    /**
     * The create revision of the key, a fencing token: greater than that of all earlier holders.
     */
    public long fence() {
      return claim.fence();
    }

    /** True in a transaction as long as the lock is held. */
    public Compare guard() {
      return claim.guard();
    }

    /**
     * Whether the lock is certainly held: by the clock of this program, no member can have granted
     * it to another holder yet. Never blocks.
     */
    public boolean isHeld() {
      return claim.lease().isHeld();
    }

    /**
     * Completes when the lock is lost, with the reason, which is {@link LeaseState.Reason#RELEASED}
     * after a release. Never fails. It does not detect a manual deletion of the key; {@link
     * #guard()} does.
     */
    public CompletionStage<LeaseState.Lost> lost() {
      return claim.lease().lost();
    }

    /**
     * Releases the lock. Has no effect if it was released or lost before.
     *
     * @return completes when the lock is free; if it fails, the lock is free after the time to live
     */
    public CompletionStage<Void> release() {
      return claim.lease().revoke();
    }
  }
}
