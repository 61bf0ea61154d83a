package io.quorate.platform.log;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What the process is doing while it works through a whole store or log. The work only notes its
 * progress here, without a clock or a thread. Whoever waits for it samples that, to show it and to
 * tell slow work from work that is stuck. Thread-safe.
 */
public final class LongWork {
  /** The work of this process. */
  public static final LongWork OF_PROCESS = new LongWork();

  /** Work is stuck after so long without progress, however large the store is. */
  public static final Duration STUCK_AFTER = Duration.ofMinutes(5);

  /**
   * How far a task has come.
   *
   * @param name what is done, such as {@code reading the log}
   * @param done in any unit
   * @param total an estimate in the same unit; 0 if it is unknown
   */
  public record Task(String name, long done, long total) {
    /** The name, and how much is done. */
    @Override
    public String toString() {
      return total > 0 ? name + ": " + Math.min(100, 100 * done / total) + " %" : name;
    }
  }

  /**
   * The work at one moment.
   *
   * @param task the one that has advanced last; null if that logs its own progress
   * @param steps grows with any progress
   * @param waits grows while the process waits for something that its restart would not bring
   */
  public record Sample(@Nullable Task task, long steps, long waits) {}

  private final AtomicLong steps = new AtomicLong();
  private final AtomicLong waits = new AtomicLong();
  private volatile @Nullable Task task;

  /** A {@link Task} has made progress. */
  public void report(String name, long done, long total) {
    task = new Task(name, done, total);
    steps.incrementAndGet();
  }

  /** Work that logs its own progress has made some. */
  public void advance() {
    task = null;
    steps.incrementAndGet();
  }

  /** The process is not stuck, but waits for others. */
  public void await() {
    waits.incrementAndGet();
  }

  public Sample sample() {
    return new Sample(task, steps.get(), waits.get());
  }
}
