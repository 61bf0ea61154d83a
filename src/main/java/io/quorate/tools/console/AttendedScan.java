package io.quorate.tools.console;

import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * Runs a scan for as long as a page waits for it. Only a write shows that the page has left, so
 * spaces, which JSON ignores, are sent ahead of the result.
 */
final class AttendedScan {
  private static final long PAUSE_MILLIS = 100;

  private AttendedScan() {}

  /**
   * Writes the result or the failure of {@code scan} to {@code page}.
   *
   * @throws IOException if the page has left; the scan is interrupted then
   */
  static void run(Supplier<Json> scan, OutputStream page) throws IOException {
    FutureTask<Json> task = new FutureTask<>(scan::get);
    Thread thread = Daemons.named("console-scan").newThread(task);
    thread.start();
    try {
      while (!thread.join(Duration.ofMillis(PAUSE_MILLIS))) {
        page.write(' ');
        page.flush();
      }
      Json result =
          task.state() == Future.State.SUCCESS
              ? task.resultNow()
              : new Json().object("error", Failure.of(task.exceptionNow()).json());
      page.write(result.toString().getBytes(StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      task.cancel(true);
    }
  }
}
