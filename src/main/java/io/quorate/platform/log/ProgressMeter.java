package io.quorate.platform.log;

import java.util.concurrent.TimeUnit;
import org.slf4j.spi.LoggingEventBuilder;

/** Adds the progress of long work to log messages. Times are in nanoseconds. Not thread-safe. */
public final class ProgressMeter {
  private record Sample(long done, long remaining, long nanos) {}

  private final String unit;
  private final Sample first;
  private Sample last;

  /** Work that has reached {@code done} of {@code total}, which may grow, in {@code unit}. */
  public ProgressMeter(String unit, long done, long total, long now) {
    this.unit = unit;
    this.first = new Sample(done, total - done, now);
    this.last = first;
  }

  /** Whether it is time to log the {@link #progress}. */
  public boolean isDue(long now) {
    return now - last.nanos() >= Progress.INTERVAL.toNanos();
  }

  /** Adds what remains, the recent rate, and when the work will end at that rate. */
  public LoggingEventBuilder progress(LoggingEventBuilder line, long done, long total, long now) {
    Sample before = last;
    last = new Sample(done, Math.max(0, total - done), now);
    double seconds = (double) (now - before.nanos()) / TimeUnit.SECONDS.toNanos(1);
    long gain = before.remaining() - last.remaining();
    return line.addKeyValue("remaining-" + unit, last.remaining())
        .addKeyValue(unit + "-per-second", Math.round((double) (done - before.done()) / seconds))
        .addKeyValue(
            "time-left",
            gain > 0
                ? Math.round(seconds * (double) last.remaining() / (double) gain) + "s"
                : "unknown");
  }

  /** Adds how much was done, and how long that took. */
  public LoggingEventBuilder summary(LoggingEventBuilder line, long done, long now) {
    return line.addKeyValue(unit, done - first.done())
        .addKeyValue("took", TimeUnit.NANOSECONDS.toMillis(now - first.nanos()) / 1_000.0 + "s");
  }
}
