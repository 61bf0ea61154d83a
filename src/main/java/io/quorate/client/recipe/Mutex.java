package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.recipe.core.Claim;
import io.quorate.client.recipe.core.Lock;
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
 */
public final class Mutex extends DistributedLock {
  Mutex(Owner owner, String name) {
    super(owner, new Lock(name, Lock.Kind.MUTEX, 1));
  }

  /**
   * The lock with this name. Sends no request.
   *
   * @param name the name, not empty, in UTF-8
   * @param ttl how long a dead holder or waiting program blocks others; rounded up to seconds
   */
  public static Mutex of(Client client, String name, Duration ttl) {
    return new Mutex(Owner.perClaim(client, ttl), name);
  }

  /** The lock with this name, which is held with the lease of {@code session}. */
  public static Mutex of(Session session, String name) {
    return new Mutex(session.owner(), name);
  }

  /** An acquired lock or permit, until it is released or lost. */
  public static final class Held implements AutoCloseable {
    private final Claim claim;

    Held(Claim claim) {
      this.claim = claim;
    }

    /** The key of the holder. */
    public Bytes key() {
      return claim.key();
    }

    /**
     * The create revision of the key, a fencing token: greater than that of all earlier holders
     * that this one excludes.
     */
    public long fence() {
      return claim.fence();
    }

    /** The lease of the key. In a shared {@link Session}, it outlasts the release of the lock. */
    public Lease lease() {
      return claim.share().lease();
    }

    /** True in a transaction as long as the lock is held. */
    public Compare guard() {
      return claim.guard();
    }

    /**
     * Whether the lock is held: by the clock of this program its lease cannot have expired, and no
     * member has reported that its key is gone. Never blocks. If somebody deletes the key or
     * revokes the lease, the next holder may learn of it first; only {@link #guard()} is exact.
     */
    public boolean isHeld() {
      return claim.share().isHeld();
    }

    /**
     * Completes when the lock is lost, with the reason, which is {@link LeaseState.Reason#RELEASED}
     * after a release, and {@link LeaseState.Reason#GONE} as soon as a watch shows that the key was
     * deleted. A holder whose watch is refused loses the lock, too. Never fails.
     */
    public CompletionStage<LeaseState.Lost> lost() {
      return Endings.lost(claim.share());
    }

    /** Why the lock is no longer held; empty while it is. */
    Optional<LeaseState.Lost> loss() {
      return claim.share().isHeld() ? Optional.empty() : Optional.of(claim.share().loss());
    }

    /**
     * Releases the lock. Has no effect if it was released or lost before.
     *
     * @return completes when the lock is free; if it fails, the lock is free after the time to live
     */
    public CompletionStage<Void> release() {
      return Endings.release(claim.share());
    }

    /** Releases the lock, and waits for that as {@link Session#close()} does. */
    @Override
    public void close() {
      Endings.await(release());
    }
  }
}
