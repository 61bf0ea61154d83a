package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One lease for the locks, candidacies, registrations and jobs of a program, like {@code Session}
 * of etcd's {@code client/v3/concurrency}. They are renewed together, lost together, and released
 * together by {@link #close()}.
 *
 * <p>A session outlasts its lease: after a loss, the next request gets a new one. Thread-safe.
 */
public final class Session implements AutoCloseable {
  private final Client client;
  private final Duration ttl;
  private final boolean isShared;
  // Guarded by this.
  private final Set<ClaimLoop> loops = new LinkedHashSet<>();
  private @Nullable CompletableFuture<SessionLease> current;
  private @Nullable SessionLease last;
  private boolean isClosed;

  private Session(Client client, Duration ttl, boolean isShared) {
    if (!ttl.isPositive()) {
      throw new IllegalArgumentException("the TTL of a lease must be positive, not " + ttl);
    }
    this.client = client;
    this.ttl = ttl;
    this.isShared = isShared;
  }

  /**
   * Creates a session. Sends no request.
   *
   * @param ttl how long its keys outlive this program; rounded up to seconds
   */
  public static Session of(Client client, Duration ttl) {
    return new Session(client, ttl, true);
  }

  /** A session that grants a lease for each claim, and so needs no closing. */
  static Session perClaim(Client client, Duration ttl) {
    return new Session(client, ttl, false);
  }

  /** The client of this session. */
  public Client client() {
    return client;
  }

  /**
   * The present lease, to which you can attach keys of your own. Grants one if none is held.
   *
   * @return fails with {@link RecipeException.Closed} after {@link #close()}
   */
  public CompletionStage<Lease> lease() {
    return RecipeFuture.of(held(), SessionLease::lease);
  }

  /** A share of the lease, which the caller must release. */
  CompletionStage<LeaseShare> share() {
    return RecipeFuture.of(isShared ? held() : grant(), SessionLease::share);
  }

  private CompletionStage<SessionLease> grant() {
    return client.lease(ttl).thenApply(lease -> new SessionLease(client, lease, ttl, isShared));
  }

  private CompletionStage<SessionLease> held() {
    CompletableFuture<SessionLease> next = new CompletableFuture<>();
    SessionLease previous;
    synchronized (this) {
      if (isClosed) {
        return CompletableFuture.failedFuture(new RecipeException.Closed("the session"));
      }
      if (current != null && (!current.isDone() || (last != null && last.lease().isHeld()))) {
        return current.copy();
      }
      current = next;
      previous = last;
    }
    (previous == null ? CompletableFuture.<Void>completedFuture(null) : previous.retire())
        .thenCompose(_ -> grant())
        .whenComplete((granted, failure) -> {
          if (failure != null) {
            next.completeExceptionally(failure);
            return;
          }
          synchronized (this) {
            last = granted;
          }
          next.complete(granted);
        });
    return next.copy();
  }

  /** Closes {@code loop} with this session. */
  void adopt(ClaimLoop loop) {
    synchronized (this) {
      loops.add(loop);
    }
    loop.ended().whenComplete((_, _) -> forget(loop));
  }

  private synchronized void forget(ClaimLoop loop) {
    loops.remove(loop);
  }

  /**
   * Closes the latches and registrations of this session, and revokes its lease. That releases its
   * locks and jobs, and ends its waits with a {@link RecipeException}.
   *
   * @return completes when all keys are deleted; if it fails, they expire after the time to live
   */
  public CompletionStage<Void> closeAsync() {
    List<CompletionStage<?>> ending = new ArrayList<>();
    List<ClaimLoop> running;
    synchronized (this) {
      isClosed = true;
      running = List.copyOf(loops);
      if (current != null) {
        ending.add(current);
      }
    }
    running.forEach(loop -> ending.add(loop.closeAsync()));
    return RecipeFuture.of(
        Endings.all(ending).exceptionally(_ -> null).thenCompose(_ -> revoke()), _ -> null);
  }

  private CompletionStage<Void> revoke() {
    SessionLease granted;
    synchronized (this) {
      granted = last;
    }
    return granted == null ? CompletableFuture.completedFuture(null) : granted.lease().revoke();
  }

  /**
   * As {@link #closeAsync()}, but waits up to five seconds, so that the client can be closed next.
   * It does not wait on an I/O thread of the client.
   */
  @Override
  public void close() {
    Endings.await(closeAsync());
  }
}
