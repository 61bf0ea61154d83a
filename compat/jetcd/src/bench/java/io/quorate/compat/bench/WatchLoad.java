package io.quorate.compat.bench;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Measures the throughput of one watch. */
final class WatchLoad implements IntConsumer {
  private static final long WITHIN_SECONDS = 180;

  private final long wanted;
  private final CompletableFuture<Usage> first = new CompletableFuture<>();
  private final CompletableFuture<Usage> last = new CompletableFuture<>();
  private long events;
  private long firstEvents;
  private long responses;

  private WatchLoad(long wanted) {
    this.wanted = wanted;
  }

  /**
   * Watches from {@code revision} until {@code events} have arrived; the time starts with the first
   * response.
   */
  static String run(BenchmarkClient subject, long revision, long events) throws Exception {
    WatchLoad load = new WatchLoad(events);
    Runnable cancel = subject.watch(revision, load, load.last::completeExceptionally);
    Usage end;
    try {
      end = load.last.get(WITHIN_SECONDS, TimeUnit.SECONDS);
    } finally {
      // An open watch would slow down the next measurements.
      cancel.run();
    }
    Usage begin = load.first.join();
    long counted = load.events - load.firstEvents;
    return String.format(
        Locale.ROOT,
        "rate=%.0f cpu=%.3f bytes=%.1f an_answer=%.0f told=%d",
        counted / end.secondsSince(begin),
        end.cpuMicrosSince(begin) / counted,
        end.bytesSince(begin) / counted,
        (double) load.events / load.responses,
        load.events);
  }

  @Override
  public void accept(int count) {
    events += count;
    responses++;
    if (responses == 1) {
      firstEvents = events;
      first.complete(Usage.now());
    }
    if (events >= wanted && !last.isDone()) {
      last.complete(Usage.now());
    }
  }
}
