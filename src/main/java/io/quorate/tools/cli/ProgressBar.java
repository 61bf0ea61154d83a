package io.quorate.tools.cli;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A progress bar in one line of a terminal. Prints nothing without a terminal. Not thread-safe. */
public final class ProgressBar {
  private static final int WIDTH = 30;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final double MIB = 1 << 20;
  private static final double NANOS = 1e9;

  private final ProgressLine to;
  private final String what;
  private final LongSupplier nanoTime;
  private final long beginNanos;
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

  /** A progress bar on standard error, if that is a terminal. */
  public static ProgressBar of(PrintWriter err, String what) {
    return new ProgressBar(ProgressLine.of(err), what, System::nanoTime);
  }

  /** Shows that {@code bytes} of {@code total} bytes are done; a total of 0 means unknown. */
  public void show(long bytes, long total) {
    long now = nanoTime.getAsLong();
    if (now - lastNanos < PAUSE_NANOS) {
      return;
    }
    lastNanos = now;
    double seconds = (now - beginNanos) / NANOS;
    StringBuilder line = new StringBuilder(what).append(' ');
    if (total > 0) {
      // The total is an estimate, and may be too small.
      double share = Math.min(1, (double) bytes / total);
      int full = (int) (share * WIDTH);
      line.append('[').append("#".repeat(full)).append("-".repeat(WIDTH - full)).append("] ");
      line.append(String.format(Locale.ROOT, "%3.0f %%, ", share * 100));
    }
    line.append(
        String.format(Locale.ROOT, "%.1f MiB, %.1f MiB/s", bytes / MIB, bytes / MIB / seconds));
    to.update(line.toString());
  }

  /** Ends the progress bar, and clears its line. */
  public void end() {
    to.clear();
  }
}
