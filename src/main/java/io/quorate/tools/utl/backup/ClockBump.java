package io.quorate.tools.utl.backup;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * How many revisions a restore skips. A backup cannot know how far its cluster, or an earlier
 * restore of it, has come since. So the new cluster starts at a revision that grows with the time,
 * and faster than a cluster writes. For one restore.
 */
final class ClockBump implements LongUnaryOperator {
  /** Revisions then keep to 14 digits until 2056, which Lua's JSON encoder needs. */
  private static final long REVISIONS_PER_MILLISECOND = 100;

  private static final Instant EPOCH = Instant.parse("2025-01-01T00:00:00Z");

  private final Optional<Long> given;
  private final long used;
  private final Clock clock;
  private long restored;
  private long skipped;

  /**
   * @param given the user's number, which replaces that of the clock
   * @param used the highest revision that is known to have been used
   */
  ClockBump(Optional<Long> given, long used, Clock clock) {
    this.given = given;
    this.used = used;
    this.clock = clock;
  }

  @Override
  public long applyAsLong(long revision) {
    restored = revision;
    long byClock = Duration.between(EPOCH, clock.instant()).toMillis() * REVISIONS_PER_MILLISECOND;
    skipped = given.orElse(byClock - revision);
    long highest = Math.max(revision, used);
    if (given.isEmpty() && byClock <= highest) {
      throw reused(byClock, highest, "correct the clock, or give a --bump-revision");
    }
    if (skipped > 0 && skipped < highest - revision) {
      throw reused(revision + skipped, highest, "raise --bump-revision, or omit it");
    }
    return skipped;
  }

  private static CommandException reused(long start, long highest, String remedy) {
    return new CommandException(
        Exit.ERROR,
        "the cluster would start at revision %d, but %d was already used; %s"
            .formatted(start, highest, remedy));
  }

  /** The revision before the bump. */
  long restored() {
    return restored;
  }

  long skipped() {
    return skipped;
  }
}
