package io.quorate.client.flow;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the present value of something, and its changes. A slow subscriber gets only the latest
 * value, which is computed when there is demand for it. Thread-safe.
 */
public final class LatestValue<T> implements Publisher<T> {
  private final Object lock;
  private final LongSupplier version;
  private final Supplier<T> value;
  private final Set<Follower> followers = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Throwable failure;
  private volatile boolean isEnded;

  /**
   * @param lock guards {@code version} and {@code value}
   * @param version is not negative; a subscriber gets a value when it differs from that of its last
   */
  public LatestValue(Object lock, LongSupplier version, Supplier<T> value) {
    this.lock = lock;
    this.version = version;
    this.value = value;
  }

  @Override
  public void subscribe(Subscriber<? super T> subscriber) {
    Follower follower = new Follower(subscriber);
    followers.add(follower);
    follower.signalSubscribe();
    if (isEnded) {
      follower.end(failure);
    }
  }

  /** The version may have changed. Call it without the lock. */
  public void changed() {
    followers.forEach(Follower::drain);
  }

  /** The present value is the last; subscriptions then fail with {@code why}, or complete. */
  public void end(@Nullable Throwable why) {
    failure = why;
    isEnded = true;
    followers.forEach(follower -> follower.end(why));
  }

  private final class Follower extends PullSubscription<T> {
    private long emitted = -1;

    Follower(Subscriber<? super T> subscriber) {
      super(subscriber);
    }

    @Override
    protected @Nullable T next() {
      synchronized (lock) {
        long before = emitted;
        emitted = version.getAsLong();
        return emitted == before ? null : value.get();
      }
    }

    @Override
    protected boolean isEmpty() {
      synchronized (lock) {
        return emitted == version.getAsLong();
      }
    }

    @Override
    protected void onTerminated() {
      followers.remove(this);
    }
  }
}
