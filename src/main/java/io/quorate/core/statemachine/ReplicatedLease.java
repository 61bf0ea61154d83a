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
 */
public record ReplicatedLease(long id, long ttl, long remainingTtl) {
  Bytes encode() {
    return new ByteWriter(24).putVarLong(ttl).putVarLong(remainingTtl).toBytes();
  }

  /** Decodes the row of lease {@code id}. */
  public static ReplicatedLease decode(long id, Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    return new ReplicatedLease(id, in.getVarLong(), in.getVarLong());
  }
}
