package io.quorate.chaos.junit.runtime;

import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import io.quorate.chaos.junit.Chaos;
import io.quorate.chaos.workload.RecordingClient;
import io.quorate.platform.threads.Daemons;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Writes one key repeatedly in its own thread, and ignores errors. The nemesis needs an answered
 * write to see that the cluster is healthy. Can be started once.
 */
final class WriteProbe implements AutoCloseable {
  /** The written key. */
  static final String KEY = Chaos.PREFIX + "probe";

  private static final Duration EVERY = Duration.ofMillis(100);

  /** The longest time of a pending call. */
  private static final Duration END_WITHIN = Duration.ofSeconds(30);

  private final RecordingClient client;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread = Daemons.named("chaos-probe").newThread(this::writeRepeatedly);

  /** Creates a probe that uses {@code client}. */
  WriteProbe(RecordingClient client) {
    this.client = client;
  }

  void begin() {
    thread.start();
  }

  private void writeRepeatedly() {
    try {
      for (long i = 0; !stopped.await(EVERY.toMillis(), TimeUnit.MILLISECONDS); i++) {
        client.invoke(Request.of(new Step.Write(KEY, Long.toString(i), 0)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the probe and waits for its pending call. */
  @Override
  public void close() {
    stopped.countDown();
    try {
      thread.join(END_WITHIN.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
