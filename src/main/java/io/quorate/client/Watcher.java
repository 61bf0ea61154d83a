package io.quorate.client;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Consumer;

/**
 * A listener's subscription to a watch, or to another publisher. The listener gets one item at a
 * time, usually on an I/O thread of the client, and must not block.
 */
public final class Watcher implements AutoCloseable {
  private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
  private volatile boolean isClosed;

  private Watcher() {}

  /**
   * Passes each item of {@code source} to {@code listener}, until the source ends or the watcher is
   * closed.
   *
   * @param onFailure is called at most once, and last: with the failure of the source, or with what
   *     {@code listener} threw, which cancels the subscription
   */
  public static <T> Watcher of(
      Publisher<T> source, Consumer<? super T> listener, Consumer<? super Throwable> onFailure) {
    Objects.requireNonNull(listener, "listener");
    Objects.requireNonNull(onFailure, "onFailure");
    Watcher watcher = new Watcher();
    source.subscribe(watcher.new Receiver<T>(listener, onFailure));
    return watcher;
  }

  /**
   * Cancels the subscription, without a call of {@code onFailure}. Does not wait for a call of the
   * listener that another thread has begun.
   */
  @Override
  public void close() {
    isClosed = true;
    var _ = subscription.thenAccept(Subscription::cancel);
  }

  private final class Receiver<T> implements Subscriber<T> {
    private final Consumer<? super T> listener;
    private final Consumer<? super Throwable> onFailure;

    Receiver(Consumer<? super T> listener, Consumer<? super Throwable> onFailure) {
      this.listener = listener;
      this.onFailure = onFailure;
    }

    @Override
    public void onSubscribe(Subscription given) {
      subscription.complete(given);
      given.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(T item) {
      if (isClosed) {
        return;
      }
      try {
        listener.accept(item);
      } catch (Throwable e) {
        close();
        onFailure.accept(e);
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (!isClosed) {
        onFailure.accept(failure);
      }
    }

    @Override
    public void onComplete() {}
  }
}
