package io.quorate.core.mvcc;

import io.quorate.base.CodedEnum;

/** The tables of the replicated state besides the user's keys; keys and values are bytes. */
public enum SystemTable implements CodedEnum {
  /** Lease id (8 bytes, big-endian) to the {@code ReplicatedLease}. */
  LEASE(1),
  /** Lease id and key, to nothing: which keys are attached to which lease. */
  LEASE_KEY(2),
  /** Member id and alarm type, to whether the quota raised it (1 byte): the active alarms. */
  ALARM(3),
  /** Member id to the member's attributes. */
  MEMBER(4),
  /** Single values by name. */
  META(5),
  /** Users, roles, and whether authentication is enabled; empty until there is a user or role. */
  AUTH(6),
  /** Revision (8 bytes) to its time; see {@link RevisionTimes}. */
  TIME(7),
  /** The TTLs of ended leases; see {@code EndedLeases}. 0.7.0 ignores it, but cannot receive it. */
  ENDED_LEASE(8);

  private final int code;

  SystemTable(int code) {
    this.code = code;
  }

  @Override
  public int code() {
    return code;
  }
}
