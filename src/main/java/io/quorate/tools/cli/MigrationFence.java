package io.quorate.tools.cli;

/**
 * How tools recognize the CORRUPT alarm with which {@code utl migrate} stops writes to a source.
 */
public final class MigrationFence {
  /** "fence" in ASCII, so that lifting it never disarms the alarm of a real member. */
  public static final long MEMBER_ID = 0x66656e6365L;

  private MigrationFence() {}
}
