package io.quorate.base;

/**
 * The lease that {@code utl migrate} holds in its copy. While it exists, revisions get no time:
 * they were written to the source at an earlier time, which nobody knows.
 */
public final class MigrationLease {
  /** "migrate" in ASCII. */
  public static final long ID = 0x6d696772617465L;

  private MigrationLease() {}
}
