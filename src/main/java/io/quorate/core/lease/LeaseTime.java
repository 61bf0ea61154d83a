package io.quorate.core.lease;

/**
 * The granted and the remaining TTL of a lease.
 *
 * @param grantedSeconds its granted TTL
 * @param remainingSeconds its remaining TTL, rounded towards zero; negative when it expired a
 *     second ago or earlier
 */
public record LeaseTime(long grantedSeconds, long remainingSeconds) {}
