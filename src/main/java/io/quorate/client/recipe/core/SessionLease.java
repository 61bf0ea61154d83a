package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Op;
import io.quorate.client.Txn;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.Trouble;
import io.quorate.client.recipe.RecipeException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One lease of a session, and the keys that its {@link Share shares} use. Only the end of the lease
 * or of the session ends it.
 *
 * <p>A write whose outcome is unknown may take effect at any later time while the lease exists. Its
 * key would then block a lock without belonging to anybody, as would one whose deletion was
 * refused. So after such a write, the keys of the lease are listed at an interval that grows to the
 * time to live, and a suspect key that no share uses is deleted.
 */
final class SessionLease {
  /** Beyond this, the key whose write is the oldest is no longer suspect. */
  static final int SUSPECTS_MAX = 100_000;

  /** The clock may end a lease before the client has reported it. */
  static final LeaseState.Lost UNRENEWED =
      new LeaseState.Lost(LeaseState.Reason.UNRENEWED, "no member renewed the lease in time");

  private static final Duration FIRST_SWEEP = Duration.ofMillis(500);

  final Lease lease;
  final Duration ttl;

  /** Lasts until the lease is lost or closed. */
  final Scope scope;

  private final Scope session;
  private final boolean isShared;
  private final Set<Scope> holders = new LinkedHashSet<>();
  private final Map<Bytes, Share> users = new HashMap<>();
  private final SequencedSet<Bytes> suspects = new LinkedHashSet<>();
  private long shares;
  private @Nullable Scope sweeps;
  private long sweepsBeganNanos;
  private boolean isSweepRefused;

  /** Ends with the outcome of the first request to revoke the lease. */
  private @Nullable Scope revocation;

  SessionLease(Scope session, Lease lease, Duration ttl, boolean isShared) {
    this.session = session;
    this.lease = lease;
    this.ttl = ttl;
    this.isShared = isShared;
    this.scope = session.detached();
    scope.call(_ -> lease.lost(), this::lose);
  }

  boolean isHeld() {
    return scope.isOpen() && lease.isHeld();
  }

  Share share(Scope holder) {
    String id = Long.toHexString(lease.id());
    holders.add(holder);
    holder.onEnd(_ -> holders.remove(holder));
    return new Share(this, holder, isShared ? id + "-" + ++shares : id);
  }

  void lose(LeaseState.Lost how) {
    if (!scope.isOpen()) {
      return;
    }
    RuntimeException why = Share.failureOf(how);
    boolean isAskedFor = how.reason() == LeaseState.Reason.RELEASED || Trouble.isRequested(why);
    if (!isAskedFor) {
      scope.log(Level.WARNING, "has lost its lease: " + how.message(), null);
    }
    scope.fail(why);
    // The holders learn of the loss before their keys are deleted.
    List.copyOf(holders).forEach(holder -> holder.fail(why));
    if (!isAskedFor) {
      // After an outage or a restore, the keys would otherwise get another time to live.
      revoke(_ -> {});
    }
  }

  /** The session has ended. The lease of a single holder expires if that has abandoned it. */
  void close(Consumer<@Nullable Throwable> done) {
    if (!isShared && isAbandoned()) {
      done.accept(null);
    } else {
      scope.end();
      revoke(done);
    }
  }

  private boolean isAbandoned() {
    return scope.cause() instanceof RecipeException.Lost lost
        && lost.reason() == LeaseState.Reason.RELEASED;
  }

  /** Reports the first outcome, but goes on through an outage. */
  private void revoke(Consumer<@Nullable Throwable> done) {
    if (revocation == null || revocation.cause() != null) {
      Scope first = scope.detached();
      revocation = first;
      // Only a revocation through the handle tells its other users that it was released.
      boolean isLost = scope.cause() != null;
      Scope all = scope.detached();
      if (scope.cause() != null && Patience.OUTAGE.test(scope.cause())) {
        all.waitFor(scope.cause());
      }
      all.retry(
          Patience.OUTAGE,
          attempt -> {
            attempt.onEnd(why -> first.endAs(why));
            attempt.call(
                client -> isLost ? client.leases().revoke(lease.id()) : lease.revoke(),
                _ -> all.end());
          });
    }
    revocation.onEnd(done);
  }

  /** Lets the keys of {@code share} outlast its holder by the time to live, so that it can stop. */
  void abandon(Share share) {
    if (isShared) {
      scope.after(ttl, () -> share.release(_ -> {}));
    } else {
      scope.tell(lease::abandon);
      lose(new LeaseState.Lost(LeaseState.Reason.RELEASED, "the lease was abandoned"));
    }
  }

  /** Whether the lease is about to be revoked. */
  boolean isClosing() {
    return !session.isOpen();
  }

  /** Returns false if another share uses {@code key}. */
  boolean use(Bytes key, Share share) {
    return users.computeIfAbsent(key, _ -> share).equals(share);
  }

  void stopUsing(Bytes key, Share share) {
    users.remove(key, share);
  }

  /** Deletes {@code key} if it has this lease, and then runs {@code more}. */
  Txn deletion(Bytes key, List<Op> more) {
    return Txn.when(Compare.number(key, Compare.Field.LEASE, Compare.Is.EQUAL, lease.id()))
        .then(Delete.of(key))
        .then(more);
  }

  /** The key may exist, now or later, although no share uses it. */
  void suspect(Bytes key) {
    suspects.addLast(key);
    if (suspects.size() > SUSPECTS_MAX) {
      suspects.removeFirst();
    }
    if (sweeps == null || scope.nanoTime() - sweepsBeganNanos > 2 * FIRST_SWEEP.toNanos()) {
      if (sweeps != null) {
        sweeps.end();
      }
      sweeps = scope.child();
      sweepsBeganNanos = scope.nanoTime();
      sweepAfter(sweeps, FIRST_SWEEP);
    }
  }

  private void sweepAfter(Scope all, Duration delay) {
    all.after(
        delay,
        () -> {
          Scope sweep = all.child(this::onSweepFailed);
          sweep.onEnd(_ -> sweepAfter(all, Collections.min(List.of(delay.multipliedBy(2), ttl))));
          sweep.call(
              client -> client.leases().timeToLive(lease.id(), true),
              info -> deleteOrphans(sweep, info.keys().iterator()));
        });
  }

  private void deleteOrphans(Scope sweep, Iterator<Bytes> keys) {
    while (keys.hasNext()) {
      Bytes key = keys.next();
      if (suspects.contains(key) && !users.containsKey(key)) {
        Scope deletion = sweep.child(this::onSweepFailed);
        deletion.onEnd(_ -> sweep.step(() -> deleteOrphans(sweep, keys)));
        deletion.txn(deletion(key, List.of()), _ -> deletion.end());
        return;
      }
    }
    sweep.end();
  }

  private void onSweepFailed(Throwable why) {
    if (Trouble.of(why) == Trouble.FINAL && !Trouble.isRequested(why) && !isSweepRefused) {
      isSweepRefused = true;
      scope.log(Level.WARNING, "cannot remove its unused keys, and will try again", why);
    }
  }
}
