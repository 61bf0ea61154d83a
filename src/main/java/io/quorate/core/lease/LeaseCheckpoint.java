package io.quorate.core.lease;

/**
 * The remaining TTL of a lease, as replicated to all members.
 *
 * @param id the lease
 * @param remainingSeconds its remaining TTL in seconds, from 1; 0 stands for its full TTL
 */
public record LeaseCheckpoint(long id, long remainingSeconds) {}
