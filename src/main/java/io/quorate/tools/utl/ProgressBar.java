package io.quorate.tools.utl;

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

  /** Clears the line. */
  private static final String CLEAR = "\r\u001b[K";

  private final PrintWriter to;
  private final boolean shown;
  private final String what;
  private final LongSupplier nanoTime;
  private final long beginNanos;
  private long lastNanos;
  private boolean lineShown;

  /**
   * @param what the operation, such as {@code restoring}
   * @param shown whether to print, which needs a terminal
   * @param nanoTime the monotonic time
   */
  ProgressBar(PrintWriter to, String what, boolean shown, LongSupplier nanoTime) {
    this.to = to;
    this.what = what;
    this.shown = shown;
    this.nanoTime = nanoTime;
    this.beginNanos = nanoTime.getAsLong();
    this.lastNanos = beginNanos;
  }

  /** A progress bar on standard error, if that is a terminal. */
  public static ProgressBar of(PrintWriter err, String what) {
    return new ProgressBar(err, what, Boolean.getBoolean(UtlMain.TERMINAL), System::nanoTime);
  }

  /** Shows that {@code bytes} of {@code total} bytes are done; a total of 0 means unknown. */
  public void show(long bytes, long total) {
    long now = nanoTime.getAsLong();
    if (!shown || now - lastNanos < PAUSE_NANOS) {
      return;
    }
    lastNanos = now;
    lineShown = true;
    double seconds = (now - beginNanos) / NANOS;
    StringBuilder line = new StringBuilder(CLEAR).append(what).append(' ');
    if (total > 0) {
      // The total is an estimate, and may be too small.
      double share = Math.min(1, (double) bytes / total);
      int full = (int) (share * WIDTH);
      line.append('[').append("#".repeat(full)).append("-".repeat(WIDTH - full)).append("] ");
      line.append(String.format(Locale.ROOT, "%3.0f %%, ", share * 100));
    }
    line.append(
        String.format(Locale.ROOT, "%.1f MiB, %.1f MiB/s", bytes / MIB, bytes / MIB / seconds));
    to.print(line);
    to.flush();
  }

  /** Ends the progress bar, and clears its line. */
  public void end() {
    if (lineShown) {
      to.print(CLEAR);
      to.flush();
    }
  }
}
