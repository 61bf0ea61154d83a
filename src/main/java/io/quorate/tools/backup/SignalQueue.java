package io.quorate.tools.backup;

import io.quorate.client.WatchSignal;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Hands the signals of a watch to a thread that blocks, at its pace. */
final class SignalQueue implements Subscriber<WatchSignal>, AutoCloseable {
  /** The most signals that wait here. */
  private static final int SIGNALS_MAX = 4;

  private final BlockingQueue<CompletableFuture<WatchSignal>> queue = new LinkedBlockingQueue<>();
  private volatile @Nullable Subscription subscription;

  /**
   * The next signal.
   *
   * @throws BackupException if none arrives within {@code most}
   * @throws java.util.concurrent.CompletionException if the watch has failed
   */
  WatchSignal take(Duration most) throws BackupException {
    try {
      CompletableFuture<WatchSignal> next = queue.poll(most.toMillis(), TimeUnit.MILLISECONDS);
      if (next == null) {
        throw new BackupException("no member has sent changes for " + most.toSeconds() + " s");
      }
      WatchSignal signal = next.join();
      Subscription from = subscription;
      if (from != null) {
        from.request(1);
      }
      return signal;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }

  @Override
  public void onSubscribe(Subscription given) {
    subscription = given;
    given.request(SIGNALS_MAX);
  }

  @Override
  public void onNext(WatchSignal signal) {
    queue.add(CompletableFuture.completedFuture(signal));
  }

  @Override
  public void onError(Throwable failure) {
    queue.add(CompletableFuture.failedFuture(failure));
  }

  @Override
  public void onComplete() {
    onError(new IllegalStateException("the watch has ended"));
  }

  @Override
  public void close() {
    Subscription from = subscription;
    if (from != null) {
      from.cancel();
    }
  }
}
