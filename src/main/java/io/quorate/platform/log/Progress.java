package io.quorate.platform.log;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * How far long work has come, such as a start or a backup. The work only counts here, without a
 * clock or a thread. Whoever waits for it samples that, to show it and to tell slow work from work
 * that is stuck. Thread-safe.
 */
public final class Progress {
  /** How often progress is printed or logged. */
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Work is stuck after so long without progress, however large the store is. */
  public static final Duration STUCK_AFTER = Duration.ofMinutes(5);

  /**
   * How far a task has come.
   *
   * @param name what is done, such as {@code reading the log}
   * @param done in bytes, or in any other unit
   * @param total an estimate in the same unit; 0 if it is unknown
   */
  public record Task(String name, long done, long total, boolean isBytes) {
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

  private static final ScopedValue<Progress> CURRENT = ScopedValue.newInstance();

  private final AtomicLong steps = new AtomicLong();
  private final AtomicLong waits = new AtomicLong();
  private volatile @Nullable Task task;

  /** The progress that the calling thread works for; outside of {@link #call}, nobody reads it. */
  public static Progress current() {
    return CURRENT.isBound() ? CURRENT.get() : new Progress();
  }

  /** Runs {@code work}, during which this is the {@link #current} progress of the thread. */
  public <T, X extends Throwable> T call(ScopedValue.CallableOp<T, X> work) throws X {
    return ScopedValue.where(CURRENT, this).call(work);
  }

  /** A {@link Task} has made progress. */
  public void report(String name, long done, long total) {
    report(new Task(name, done, total, false));
  }

  /** Like {@link #report(String, long, long)}, for a task that counts bytes. */
  public void reportBytes(String name, long done, long total) {
    report(new Task(name, done, total, true));
  }

  private void report(@Nullable Task next) {
    task = next;
    steps.incrementAndGet();
  }

  /** Work that logs its own progress has made some. */
  public void advance() {
    report(null);
  }

  /** The process is not stuck, but waits for others. */
  public void await() {
    waits.incrementAndGet();
  }

  public Sample sample() {
    return new Sample(task, steps.get(), waits.get());
  }
}
