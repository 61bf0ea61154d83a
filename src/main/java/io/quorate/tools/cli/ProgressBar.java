package io.quorate.tools.cli;

import io.quorate.platform.threads.Daemons;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The progress of long work: a bar in one line of a terminal, or else a line every ten seconds. A
 * step that reports no bytes shows how long it has taken. Thread-safe.
 */
public final class ProgressBar implements AutoCloseable {
  private static final int WIDTH = 30;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LINE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final double MIB = 1 << 20;
  private static final double NANOS = 1e9;

  private final ProgressLine to;
  private final LongSupplier nanoTime;
  private final CountDownLatch ended = new CountDownLatch(1);
  private String what;
  private long bytes;
  private long total;
  private long beginNanos;
  private long lastNanos;

  /**
   * @param what the operation, such as {@code restoring}
   * @param nanoTime the monotonic time
   */
  ProgressBar(ProgressLine to, String what, LongSupplier nanoTime) {
    this.to = to;
    this.what = what;
    this.nanoTime = nanoTime;
    this.beginNanos = nanoTime.getAsLong();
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
      return work.get();
    }
  }

  private ProgressBar ticking() {
    Daemons.start(
        "progress",
        () -> {
          try {
            while (!ended.await(TICK_NANOS, TimeUnit.NANOSECONDS)) {
              tick();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    return this;
  }

  /** Begins the next step of the work. */
  public synchronized void begin(String step) {
    what = step;
    bytes = 0;
    total = 0;
    beginNanos = nanoTime.getAsLong();
  }

  /** Shows that {@code done} of {@code all} bytes are done; 0 for all means unknown. */
  public synchronized void show(long done, long all) {
    if (done < bytes) {
      begin(what);
    }
    bytes = done;
    total = all;
    tick();
  }

  /** Shows the present state, unless that was done recently. */
  synchronized void tick() {
    long now = nanoTime.getAsLong();
    if (ended.getCount() == 0
        || now - lastNanos < (to.isRewritten() ? PAUSE_NANOS : LINE_PAUSE_NANOS)) {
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
    if (bytes == 0) {
      return what + ", " + (long) seconds + " s so far";
    }
    StringBuilder line = new StringBuilder(what).append(' ');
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
