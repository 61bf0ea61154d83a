package io.quorate.client.recipe;

import io.quorate.client.WatchSignal;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import org.jspecify.annotations.Nullable;

/** A subscriber to a watch that can be cancelled at any time, even before {@code onSubscribe}. */
abstract class WatchSubscriber implements Subscriber<WatchSignal> {
  private @Nullable Subscription subscription;
  private boolean isCancelled;

  @Override
  public final void onSubscribe(Subscription given) {
    boolean isLate;
    synchronized (this) {
      subscription = given;
      isLate = isCancelled;
    }
    if (isLate) {
      given.cancel();
    } else {
      onSubscribed(given);
    }
  }

  /** The subscription is there. Requests all signals unless it is overridden. */
  void onSubscribed(Subscription given) {
    given.request(Long.MAX_VALUE);
  }

  /** The subscription; null before {@code onSubscribe}. */
  final synchronized @Nullable Subscription subscription() {
    return subscription;
  }

  /** Cancels the subscription. */
  final void cancel() {
    Subscription given;
    synchronized (this) {
      isCancelled = true;
      given = subscription;
    }
    if (given != null) {
      given.cancel();
    }
  }
}
