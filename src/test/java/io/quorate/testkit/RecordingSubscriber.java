package io.quorate.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import org.jspecify.annotations.Nullable;

/** A subscriber with unbounded demand that records all signals. Thread-safe. */
public final class RecordingSubscriber<T> implements Subscriber<T> {
  private final List<T> received = new ArrayList<>();
  private @Nullable Subscription subscription;
  private @Nullable String end;

  @Override
  public synchronized void onSubscribe(Subscription given) {
    subscription = given;
    given.request(Long.MAX_VALUE);
  }

  @Override
  public synchronized void onNext(T value) {
    received.add(value);
  }

  @Override
  public synchronized void onError(Throwable failure) {
    end = failure.toString();
  }

  @Override
  public synchronized void onComplete() {
    end = "complete";
  }

  /** The values received so far. */
  public synchronized List<T> received() {
    return List.copyOf(received);
  }

  /** The terminal signal, {@code complete} or the failure as text; null before. */
  public synchronized @Nullable String end() {
    return end;
  }

  public void cancel() {
    Subscription given;
    synchronized (this) {
      given = subscription;
    }
    if (given != null) {
      given.cancel();
    }
  }
}
