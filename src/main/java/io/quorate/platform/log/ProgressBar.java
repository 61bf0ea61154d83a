package io.quorate.platform.log;

import io.quorate.platform.threads.Daemons;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Prints a {@link Progress}: as a bar in one line of a terminal, or else as a line every ten
 * seconds. A task that counts nothing shows how long it has taken. Thread-safe.
 */
public final class ProgressBar implements AutoCloseable {
  private static final int WIDTH = 30;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final double MIB = 1 << 20;
  private static final double NANOS = 1e9;

  private final ProgressLine to;
  private final LongSupplier nanoTime;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Progress progress = new Progress();
  private final String what;
  private Progress.Task task;
  private long beginNanos;
  private long tickNanos;
  private long lastNanos;

  /**
   * @param what the operation, such as {@code restoring}
   * @param nanoTime the monotonic time
   */
  ProgressBar(ProgressLine to, String what, LongSupplier nanoTime) {
    this.to = to;
    this.what = what;
    this.task = new Progress.Task(what, 0, 0, false);
    this.nanoTime = nanoTime;
    this.beginNanos = nanoTime.getAsLong();
    this.tickNanos = beginNanos;
    this.lastNanos = beginNanos;
  }

  /** The progress on standard error. */
  public static ProgressBar of(PrintWriter err, String what) {
    return new ProgressBar(ProgressLine.of(err), what, System::nanoTime).ticking();
  }

  /** The progress as lines of a log, even on a terminal. */
  public static ProgressBar inLines(Consumer<String> log, String what) {
    ProgressLine lines = new ProgressLine(text -> log.accept(text.strip()), false);
    return new ProgressBar(lines, what, System::nanoTime).ticking();
  }

  /** Shows on standard error how long {@code work} is taking, and returns its result. */
  public static <T> T during(PrintWriter err, String what, Supplier<T> work) {
    ProgressBar bar = of(err, what);
    try (bar) {
      return bar.progress.call(work::get);
    }
  }

  private ProgressBar ticking() {
    Daemons.start(
        "progress",
        () -> {
          try {
            while (!ended.await(PAUSE_NANOS, TimeUnit.NANOSECONDS)) {
              tick();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    return this;
  }

  /** What this bar shows. */
  public Progress progress() {
    return progress;
  }

  /** Shows that {@code done} of {@code all} bytes are done; 0 for all means unknown. */
  public void show(long done, long all) {
    progress.reportBytes(what, done, all);
  }

  /** Shows the present state, unless that was done recently. */
  synchronized void tick() {
    long now = nanoTime.getAsLong();
    Progress.Task next = Objects.requireNonNullElse(progress.sample().task(), task);
    if (!next.name().equals(task.name()) || next.done() < task.done()) {
      beginNanos = tickNanos;
    }
    tickNanos = now;
    task = next;
    if (ended.getCount() == 0
        || now - lastNanos < (to.isRewritten() ? PAUSE_NANOS : Progress.INTERVAL.toNanos())) {
      return;
    }
    lastNanos = now;
    String line = describe(Math.max(1, now - beginNanos) / NANOS);
    if (to.isRewritten()) {
      to.update(line);
    } else {
      to.print(line);
    }
  }

  private String describe(double seconds) {
    long bytes = task.done();
    long total = task.total();
    if (bytes == 0 || !task.isBytes()) {
      return task + ", " + (long) seconds + " s so far";
    }
    StringBuilder line = new StringBuilder(task.name()).append(' ');
    if (total > 0) {
      // The total is an estimate, and may be too small.
      double share = Math.min(1, (double) bytes / total);
      int full = (int) (share * WIDTH);
      line.append('[').append("#".repeat(full)).append("-".repeat(WIDTH - full)).append("] ");
      line.append(String.format(Locale.ROOT, "%3.0f %%, ", share * 100));
    }
    return line
        + String.format(Locale.ROOT, "%.1f MiB, %.1f MiB/s", bytes / MIB, bytes / MIB / seconds);
  }

  /** Ends the progress bar, and clears its line. */
  public synchronized void end() {
    ended.countDown();
    to.clear();
  }

  @Override
  public void close() {
    end();
  }
}
