package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.GrpcChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * Writes at a fixed rate, whether or not earlier writes are answered. The latency of a write counts
 * from the time at which it was due, so a stall is not hidden by coordinated omission.
 */
final class SteadyWriter implements AutoCloseable {
  /** The most unanswered writes. Further ones are sent late. */
  private static final int IN_FLIGHT_MAX = 20_000;

  /**
   * The writes that were answered during some time.
   *
   * @param p99Millis the 99th percentile of the latency of those that succeeded
   * @param maxMillis the highest of these latencies
   * @param failed how many failed
   */
  record Window(double p99Millis, double maxMillis, long failed) {}

  private final GrpcChannel channel;
  private final Function<GrpcChannel, CompletionStage<?>> write;
  private final Thread sender;
  private final Histogram latencies = Load.newHistogram();
  private long failed;
  private long awaitedDueNanos;
  private CompletableFuture<Boolean> awaited = new CompletableFuture<>();

  /** Starts to write a small value {@code rate} times a second. */
  SteadyWriter(ChannelSettings member, int rate) {
    this(member, rate, Loads::putRandom);
  }

  /** Starts to call {@code write} {@code rate} times a second. */
  SteadyWriter(ChannelSettings member, int rate, Function<GrpcChannel, CompletionStage<?>> write) {
    this.write = write;
    this.channel = GrpcChannel.open(member);
    this.sender = new Thread(() -> send(rate), "bench-writer");
    sender.start();
  }

  private void send(int rate) {
    Semaphore room = new Semaphore(IN_FLIGHT_MAX);
    try {
      for (long next = System.nanoTime(); ; next += TimeUnit.SECONDS.toNanos(1) / rate) {
        long due = next;
        // Sleeps for whole milliseconds, so a write may be early; it then counts from its sending.
        Thread.sleep(Math.max(0, TimeUnit.NANOSECONDS.toMillis(due - System.nanoTime())));
        room.acquire();
        long begin = Math.min(due, System.nanoTime());
        var _ =
            write
                .apply(channel)
                .whenComplete((answer, failure) -> {
                  room.release();
                  onAnswer(begin, failure == null);
                });
      }
    } catch (InterruptedException closed) {
      // The writer is closed.
    }
  }

  private synchronized void onAnswer(long dueNanos, boolean succeeded) {
    if (!succeeded) {
      failed++;
      return;
    }
    latencies.recordValue(System.nanoTime() - dueNanos);
    if (dueNanos - awaitedDueNanos >= 0) {
      awaited.complete(true);
    }
  }

  /**
   * Waits until a write has succeeded that is due after {@code delay}, and returns the writes since
   * the last call.
   */
  Window take(Duration delay, Load.Observer observer) throws IOException {
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    synchronized (this) {
      awaitedDueNanos = System.nanoTime() + delay.toNanos();
      awaited = written;
    }
    Load.await(written, observer);
    synchronized (this) {
      Window window =
          new Window(
              latencies.getValueAtPercentile(99) / 1e6, latencies.getMaxValue() / 1e6, failed);
      latencies.reset();
      failed = 0;
      return window;
    }
  }

  @Override
  public void close() {
    sender.interrupt();
    channel.close();
  }
}
