package io.quorate.client.recipe.core;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the consumers of a queue treat failures.
 *
 * @param claimTimeout null if a claim has no time limit
 */
public record QueueSettings(
    JobKeys keys,
    int attemptsMax,
    Duration firstDelay,
    Duration delayMax,
    @Nullable Duration claimTimeout,
    Memory memory) {
  /** How an attempt has ended. */
  public enum Outcome {
    ACKNOWLEDGED,
    FAILED,
    RELEASED,
    LOST
  }

  /** What a queue object and its copies keep between takes. */
  public static final class Memory {
    /** The attempts that have ended. Only for steps. */
    public final Map<Outcome, Long> attempts = new EnumMap<>(Outcome.class);

    final JobWindow.Extent jobs = new JobWindow.Extent();
    final JobWindow.Extent delayed = new JobWindow.Extent();
  }

  /** A job is never given up, and its claim has no time limit. */
  public static QueueSettings of(String name) {
    return new QueueSettings(
        new JobKeys(name),
        Integer.MAX_VALUE,
        Duration.ofSeconds(1),
        Duration.ofMinutes(5),
        null,
        new Memory());
  }

  /** A copy with a limit of attempts. */
  public QueueSettings withAttempts(int max) {
    if (max < 1) {
      throw new IllegalArgumentException("a job needs at least 1 attempt, not " + max);
    }
    return new QueueSettings(keys, max, firstDelay, delayMax, claimTimeout, memory);
  }

  /** A copy with another back-off. */
  public QueueSettings withDelays(Duration first, Duration max) {
    if (!first.isPositive() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "a back-off must be positive and must not shrink, but is " + first + " to " + max);
    }
    return new QueueSettings(keys, attemptsMax, first, max, claimTimeout, memory);
  }

  /** A copy with a time limit for claims. */
  public QueueSettings withClaimTimeout(Duration limit) {
    if (!limit.isPositive()) {
      throw new IllegalArgumentException("the timeout of a claim must be positive, not " + limit);
    }
    return new QueueSettings(keys, attemptsMax, firstDelay, delayMax, limit, memory);
  }

  /** The delay after attempt {@code attempt}, counted from 1, has failed. */
  Duration delayAfter(int attempt) {
    Duration delay = firstDelay;
    for (int i = 1; i < attempt && delay.compareTo(delayMax) < 0; i++) {
      delay = delay.compareTo(delayMax.dividedBy(2)) > 0 ? delayMax : delay.multipliedBy(2);
    }
    return delay;
  }
}
