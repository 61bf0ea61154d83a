package io.quorate.chaos.nemesis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * The sequence of faults with their pauses and durations. Equal seeds and kinds give equal
 * schedules. Each round contains all kinds in random order, so a run that is long enough has each
 * of them. Not thread-safe.
 */
public final class Schedule {
  /** The shortest and the longest duration of a fault. */
  static final Duration FAULT_MIN = Duration.ofMillis(1_500);

  static final Duration FAULT_MAX = Duration.ofSeconds(6);

  /** The shortest and the longest pause between a recovery and the next fault. */
  static final Duration PAUSE_MIN = Duration.ofMillis(500);

  static final Duration PAUSE_MAX = Duration.ofMillis(2_500);

  /**
   * A fault of the schedule.
   *
   * @param pause the time before it
   * @param kind the kind
   * @param duration how long it lasts, unless the kind determines that
   * @param random chooses the affected members and other details
   */
  public record ScheduledFault(Duration pause, Kind kind, Duration duration, Random random) {}

  private final List<Kind> kinds;
  private final Random random;
  private final Deque<Kind> round = new ArrayDeque<>();
  private int roundsBegun;

  /** Creates a schedule of at least one kind. */
  public Schedule(List<Kind> kinds, long seed) {
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("a schedule of no faults");
    }
    this.kinds = List.copyOf(kinds);
    this.random = new Random(seed);
  }

  /** Returns the next fault. */
  public ScheduledFault next() {
    if (round.isEmpty()) {
      List<Kind> shuffled = new ArrayList<>(kinds);
      Collections.shuffle(shuffled, random);
      // Applications mishandle these most often, so even a short test gets them, once they are at
      // work.
      shuffled.removeIf(Kind::isolates);
      shuffled.addAll(Math.min(1, shuffled.size()), kinds.stream().filter(Kind::isolates).toList());
      round.addAll(shuffled);
      roundsBegun++;
    }
    return new ScheduledFault(
        between(PAUSE_MIN, PAUSE_MAX),
        round.remove(),
        between(FAULT_MIN, FAULT_MAX),
        new Random(random.nextLong()));
  }

  /** Returns how often {@link #next} has returned each kind. */
  public int roundsCompleted() {
    return round.isEmpty() ? roundsBegun : roundsBegun - 1;
  }

  /** Returns the kinds that {@link #next} has never returned. */
  public List<Kind> omitted() {
    return roundsBegun == 0 ? kinds : roundsBegun == 1 ? List.copyOf(round) : List.of();
  }

  private Duration between(Duration least, Duration most) {
    long millis = most.minus(least).toMillis();
    return least.plusMillis(random.nextLong(millis + 1));
  }
}
