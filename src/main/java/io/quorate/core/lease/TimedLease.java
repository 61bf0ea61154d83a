package io.quorate.core.lease;

/** A lease of a {@link Lessor}, with its timers. */
final class TimedLease {
  final long id;
  final long ttlSeconds;
  final LeaseTimer expiry = new LeaseTimer(this);
  final LeaseTimer checkpoint = new LeaseTimer(this);

  // The remaining TTL of its last checkpoint, 0 for the full TTL.
  long remainingSeconds;
  // The last round of checkpoints of its lessor that it was in, 0 if a later proposal gave it its
  // full TTL.
  long checkpointRound;
  // Whether expire() of the lessor has returned it.
  boolean revoking;
  // Both are set by a primary lessor only.
  long refreshedNanos;
  long expiryNanos;

  TimedLease(long id, long ttlSeconds, long remainingSeconds) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.remainingSeconds = remainingSeconds;
  }

  long effectiveSeconds() {
    return remainingSeconds > 0 ? remainingSeconds : ttlSeconds;
  }
}
