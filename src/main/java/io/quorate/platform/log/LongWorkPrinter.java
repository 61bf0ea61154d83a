package io.quorate.platform.log;

import io.quorate.platform.threads.Daemons;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows the {@link LongWork} of a command in one line every ten seconds. */
public final class LongWorkPrinter {
  private static final long INTERVAL_SECONDS = 10;

  private LongWorkPrinter() {}

  /** Passes the progress to {@code lines} on another thread; returns what ends that. */
  public static Runnable start(Consumer<String> lines) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Daemons.named("quorate-progress"));
    Runnable print =
        () -> {
          LongWork.Task task = LongWork.OF_PROCESS.sample().task();
          if (task != null) {
            lines.accept(task.toString());
          }
        };
    var _ =
        timer.scheduleWithFixedDelay(print, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    return timer::shutdownNow;
  }
}
