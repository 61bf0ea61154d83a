package io.quorate.tools.console;

import io.quorate.tools.console.Failure.Code;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one scan running, the latest. The HTTP server does not report that a page has stopped
 * waiting, so abandoned scans would pile up and hold the threads of requests. Thread-safe.
 */
final class LatestScan {
  private final Workers workers;
  private @Nullable Future<Json> latest;

  LatestScan(Workers workers) {
    this.workers = workers;
  }

  /** Interrupts the previous scan, whose caller gets a {@link Failure}, and waits for this one. */
  Json run(Supplier<Json> scan) {
    Workers.Result<?, Json> result = start(scan);
    return result.orElse(failure -> {
      throw result.answer().isCancelled()
          ? new Failure(Code.FAILED, "a later scan of this console has replaced this one")
          : failure;
    });
  }

  private synchronized Workers.Result<?, Json> start(Supplier<Json> scan) {
    if (latest != null) {
      latest.cancel(true);
    }
    Workers.Result<?, Json> result = workers.ask(List.of(scan), Supplier::get).get(0);
    latest = result.answer();
    return result;
  }
}
