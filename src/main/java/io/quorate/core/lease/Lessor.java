package io.quorate.core.lease;

import io.quorate.base.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the expiry times of leases, as etcd's lessor. The lessor of every member knows which leases
 * exist. Only that of the leader is primary: it renews leases and lets them expire.
 *
 * <p>A lease never expires before its full TTL has passed since its last renewal, even if the
 * leader changes. For this, a checkpoint of the lease is cleared through the log before the renewal
 * is answered ({@link #CLEAR_CHECKPOINT_FIRST}). Example: a lease of 900 s is granted at 0, a
 * checkpoint replicates a remaining TTL of 600 s at 300, and a client renews the lease at 310. If
 * it got the answer "900 s" at once, a leader elected at 320 would still give the lease only 600 s.
 * So a checkpoint of 0 is proposed first, and the renewal is answered once that is committed.
 *
 * <p>The caller passes times, in nanoseconds of a monotonic clock that started near zero. Not
 * thread-safe.
 */
public final class Lessor {
  /** Result of {@link #renew}: there is no such lease. */
  public static final long NOT_FOUND = 0;

  /** Result of {@link #renew}: this lessor is not primary. */
  public static final long NOT_PRIMARY = -1;

  /**
   * Result of {@link #renew}: the lease has expired. The renewal must wait until the lease is
   * revoked, or this lessor is no longer primary.
   */
  public static final long EXPIRING = -2;

  /**
   * Result of {@link #renew}: the caller must propose {@code LeaseCheckpoint(id, 0)}, call {@link
   * #checkpointCleared} once that is committed, and renew again.
   */
  public static final long CLEAR_CHECKPOINT_FIRST = -3;

  private static final long SECOND = 1_000_000_000L;

  /** How many stale timers one call may update. */
  private static final int STALE_TIMERS_MAX = 10_000;

  private final LeaseLimits limits;
  private final Map<Long, TimedLease> leases = new LinkedHashMap<>();
  // A renewal does not update the heap: its timer is stale until it is due, and is then set again.
  private final TimerHeap expiries = new TimerHeap();
  // The expiry timers of the leases that are being revoked, set to the time of the next attempt.
  private final TimerHeap retries = new TimerHeap();
  private final TimerHeap checkpoints = new TimerHeap();

  private boolean primary;
  private long checkpointRounds;
  private long refilledNanos;
  private double tokens;

  /** A lessor that is not primary and knows no lease. */
  public Lessor(LeaseLimits limits) {
    this.limits = limits;
  }

  /** Whether this lessor renews leases and lets them expire. */
  public boolean isPrimary() {
    return primary;
  }

  /** The number of leases. */
  public int size() {
    return leases.size();
  }

  /**
   * A lease was granted, or read from the store.
   *
   * @param ttlSeconds its granted TTL
   * @param remainingSeconds the remaining TTL of its last checkpoint, 0 for its full TTL
   */
  public void granted(long id, long ttlSeconds, long remainingSeconds, long nowNanos) {
    TimedLease lease = new TimedLease(id, ttlSeconds, remainingSeconds);
    Check.that(leases.put(id, lease) == null, "lease %d was granted twice", id);
    if (primary) {
      refresh(lease, nowNanos, 0);
      schedule(lease);
    }
  }

  /** A lease was revoked; ignored when there is none. */
  public void revoked(long id) {
    TimedLease lease = leases.remove(id);
    if (lease != null) {
      (lease.revoking ? retries : expiries).remove(lease.expiry);
      checkpoints.remove(lease.checkpoint);
    }
  }

  /** A checkpoint of a lease was applied; ignored when there is no such lease. */
  public void checkpointed(LeaseCheckpoint checkpoint) {
    TimedLease lease = leases.get(checkpoint.id());
    if (lease != null) {
      lease.remainingSeconds = checkpoint.remainingSeconds();
    }
  }

  /** The number of calls of {@link #checkpoints} that have returned any. */
  public long checkpointRounds() {
    return checkpointRounds;
  }

  /**
   * A checkpoint that this member had proposed to give lease {@code id} its full TTL was committed.
   * It replaces all checkpoints that were proposed before, but not those after it.
   *
   * @param rounds the {@link #checkpointRounds} when it was proposed
   */
  public void checkpointCleared(long id, long rounds) {
    TimedLease lease = leases.get(id);
    if (lease != null && lease.checkpointRound <= rounds) {
      lease.checkpointRound = 0;
      lease.remainingSeconds = 0;
    }
  }

  /**
   * Removes all leases: the store was replaced, and {@link #granted} is called for each of its
   * leases.
   */
  public void clear() {
    leases.clear();
    clearTimers();
  }

  /**
   * Renews a lease: gives it its full TTL again.
   *
   * @return its TTL in seconds, or one of {@link #NOT_FOUND}, {@link #NOT_PRIMARY}, {@link
   *     #EXPIRING}, {@link #CLEAR_CHECKPOINT_FIRST}
   */
  public long renew(long id, long nowNanos) {
    if (!primary) {
      return NOT_PRIMARY;
    }
    TimedLease lease = leases.get(id);
    if (lease == null) {
      return NOT_FOUND;
    }
    if (lease.expiryNanos <= nowNanos) {
      return EXPIRING;
    }
    if (lease.remainingSeconds > 0 || lease.checkpointRound > 0) {
      return CLEAR_CHECKPOINT_FIRST;
    }
    refresh(lease, nowNanos, 0);
    return lease.ttlSeconds;
  }

  /**
   * The granted and remaining TTL of a lease; null when there is none. Only for a primary lessor.
   */
  public @Nullable LeaseTime timeToLive(long id, long nowNanos) {
    Check.that(primary, "only the primary knows the time of lease %d", id);
    TimedLease lease = leases.get(id);
    if (lease == null) {
      return null;
    }
    return new LeaseTime(lease.ttlSeconds, (lease.expiryNanos - nowNanos) / SECOND);
  }

  /** The ids of all leases: by expiry time if this lessor is primary, otherwise by id. */
  public long[] ids() {
    List<TimedLease> sorted = new ArrayList<>(leases.values());
    Comparator<TimedLease> byId = Comparator.comparingLong(lease -> lease.id);
    sorted.sort(
        primary
            ? Comparator.comparingLong((TimedLease lease) -> lease.expiryNanos).thenComparing(byId)
            : byId);
    long[] ids = new long[sorted.size()];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = sorted.get(i).id;
    }
    return ids;
  }

  /**
   * Makes this lessor primary: its member leads, and has applied all earlier entries.
   *
   * @param extendNanos extends every lease, since none could be renewed while there was no leader:
   *     an election time-out
   */
  public void promote(long nowNanos, long extendNanos) {
    clearTimers();
    primary = true;
    refilledNanos = nowNanos;
    tokens = burst();
    for (TimedLease lease : leases.values()) {
      lease.revoking = false;
      lease.checkpointRound = 0;
      refresh(lease, nowNanos, extendNanos);
      schedule(lease);
    }
  }

  /** This member no longer leads: this lessor neither renews leases nor lets them expire. */
  public void demote() {
    primary = false;
    clearTimers();
  }

  private void clearTimers() {
    expiries.clear();
    retries.clear();
    checkpoints.clear();
  }

  /** Whether a lease has expired, so that {@link #expire} may return it. */
  public boolean isExpiryDue(long nowNanos) {
    return nextToRevoke(nowNanos) != null;
  }

  /**
   * The expired leases to revoke now, earliest first, within the rate limit. To be called only when
   * leadership was confirmed after {@link #isExpiryDue} returned true. A lease that is not revoked
   * after a while is returned again.
   */
  public long[] expire(long nowNanos) {
    if (!primary) {
      return new long[0];
    }
    double earned = (double) (nowNanos - refilledNanos) * limits.revokesPerSecondMax() / SECOND;
    tokens = Math.min(burst(), tokens + earned);
    refilledNanos = nowNanos;
    long[] ids = new long[limits.revokesPendingMax()];
    int count = 0;
    LeaseTimer timer = nextToRevoke(nowNanos);
    while (timer != null && tokens >= 1 && count < ids.length) {
      if (!timer.lease.revoking) {
        timer.lease.revoking = true;
        expiries.remove(timer);
      }
      ids[count++] = timer.lease.id;
      tokens--;
      retries.set(timer, nowNanos + limits.revokeRetryNanos());
      timer = nextToRevoke(nowNanos);
    }
    return Arrays.copyOf(ids, count);
  }

  /** The checkpoints that are due, as many as one proposal carries. */
  public List<LeaseCheckpoint> checkpoints(long nowNanos) {
    List<LeaseCheckpoint> due = new ArrayList<>();
    int looked = 0;
    LeaseTimer timer = checkpoints.first();
    while (timer != null
        && timer.atNanos <= nowNanos
        && due.size() < limits.checkpointsMax()
        && looked++ < STALE_TIMERS_MAX) {
      TimedLease lease = timer.lease;
      long next = lease.refreshedNanos + limits.checkpointIntervalNanos();
      if (next <= nowNanos) {
        next = nowNanos + limits.checkpointIntervalNanos();
        long left = (lease.expiryNanos - nowNanos + SECOND - 1) / SECOND;
        if (left > 0) {
          lease.checkpointRound = checkpointRounds + 1;
          due.add(new LeaseCheckpoint(lease.id, left));
        }
      }
      checkpoints.set(timer, next);
      timer = checkpoints.first();
    }
    if (!due.isEmpty()) {
      checkpointRounds++;
    }
    return due;
  }

  private double burst() {
    return limits.revokesPerSecondMax() / 2.0;
  }

  /** Retries come first: no further lease is revoked while too many revocations are pending. */
  private @Nullable LeaseTimer nextToRevoke(long nowNanos) {
    LeaseTimer retry = retries.first();
    if (retry != null && retry.atNanos <= nowNanos) {
      return retry;
    }
    return retries.size() < limits.revokesPendingMax() ? firstExpired(nowNanos) : null;
  }

  /** The first expiry timer that is due; updates stale ones on the way. */
  private @Nullable LeaseTimer firstExpired(long nowNanos) {
    for (int i = 0; i < STALE_TIMERS_MAX; i++) {
      LeaseTimer first = expiries.first();
      if (first == null || first.atNanos > nowNanos) {
        return null;
      }
      if (first.lease.expiryNanos <= nowNanos) {
        return first;
      }
      expiries.set(first, first.lease.expiryNanos);
    }
    return null;
  }

  /** Sets the expiry, and no timer: an earlier expiry needs {@link #schedule} as well. */
  private void refresh(TimedLease lease, long nowNanos, long extendNanos) {
    lease.refreshedNanos = nowNanos;
    long left = lease.effectiveSeconds() * SECOND;
    long from = nowNanos + extendNanos;
    lease.expiryNanos = left > Long.MAX_VALUE - from ? Long.MAX_VALUE : from + left;
  }

  private void schedule(TimedLease lease) {
    expiries.set(lease.expiry, lease.expiryNanos);
    // Depends on the full TTL, not on the remaining one: a renewal restores the full TTL, and does
    // not set this timer.
    if (lease.ttlSeconds * SECOND > limits.checkpointIntervalNanos()) {
      checkpoints.set(lease.checkpoint, lease.refreshedNanos + limits.checkpointIntervalNanos());
    }
  }
}
