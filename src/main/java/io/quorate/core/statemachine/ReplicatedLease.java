package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;

/**
 * A lease as all members know it. Only the leader knows when it expires.
 *
 * @param id its id
 * @param ttl its granted TTL, in seconds
 * @param remainingTtl the remaining seconds of its last checkpoint, 0 for the full TTL
 * @param grantedAfter the revision of the store at its grant; 0 if that is unknown
 */
public record ReplicatedLease(long id, long ttl, long remainingTtl, long grantedAfter) {
  /** A lease that may be as old as the store. */
  public ReplicatedLease(long id, long ttl, long remainingTtl) {
    this(id, ttl, remainingTtl, 0);
  }

  ReplicatedLease withRemaining(long seconds) {
    return new ReplicatedLease(id, ttl, seconds, grantedAfter);
  }

  /** 0.7.0 ignores the last field. */
  Bytes encode() {
    ByteWriter out = new ByteWriter(24).putVarLong(ttl).putVarLong(remainingTtl);
    return (grantedAfter == 0 ? out : out.putVarLong(grantedAfter)).toBytes();
  }

  /** Decodes the row of lease {@code id}. */
  public static ReplicatedLease decode(long id, Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    return new ReplicatedLease(
        id, in.getVarLong(), in.getVarLong(), in.isAtEnd() ? 0 : in.getVarLong());
  }
}
