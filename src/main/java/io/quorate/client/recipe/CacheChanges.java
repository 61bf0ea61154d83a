package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.driver.UserCode;
import io.quorate.client.flow.PullSubscription;
import io.quorate.client.recipe.core.CacheCore.Step;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Publishes the changes of a cache. Each subscriber has a bounded backlog. Thread-safe. */
final class CacheChanges<V> implements Publisher<CacheChange<V>> {
  private final String name;
  private final Set<Follower> followers = new CopyOnWriteArraySet<>();
  // Guarded by this.
  private SortedMap<Bytes, V> latest;
  private boolean isEnded;
  private @Nullable Throwable failure;

  CacheChanges(String name, SortedMap<Bytes, V> initial) {
    this.name = name;
    latest = initial;
  }

  /** Records {@code step}; {@link #drain} delivers it. */
  synchronized void add(Step<V> step) {
    latest = step.values();
    followers.forEach(follower -> follower.add(step));
  }

  void drain() {
    followers.forEach(Follower::drain);
  }

  void end(@Nullable Throwable why) {
    synchronized (this) {
      isEnded = true;
      failure = why;
    }
    followers.forEach(follower -> follower.end(why));
  }

  @Override
  public void subscribe(Subscriber<? super CacheChange<V>> subscriber) {
    Follower follower = new Follower(subscriber);
    synchronized (this) {
      follower.add(new Step<>(latest, null));
      followers.add(follower);
    }
    follower.signalSubscribe();
    Throwable why;
    synchronized (this) {
      if (!isEnded) {
        return;
      }
      why = failure;
    }
    follower.end(why);
  }

  void listen(Consumer<? super CacheChange<V>> listener) {
    subscribe(
        new Subscriber<>() {
          @Override
          public void onSubscribe(Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
          }

          @Override
          public void onNext(CacheChange<V> change) {
            UserCode.tell(
                name,
                () -> "a listener, at key " + change.key() + ",",
                () -> listener.accept(change));
          }

          @Override
          public void onError(Throwable why) {}

          @Override
          public void onComplete() {}
        });
  }

  /** A value that has not changed is the same object, since it is decoded only once. */
  @SuppressWarnings("ReferenceEquality")
  private static <V> Iterator<CacheChange<V>> difference(
      SortedMap<Bytes, V> from, SortedMap<Bytes, V> to) {
    Stream<Bytes> deleted = from.keySet().stream().filter(key -> !to.containsKey(key));
    Stream<Bytes> written = to.keySet().stream().filter(key -> to.get(key) != from.get(key));
    return Stream.concat(deleted, written)
        .map(key -> CacheChange.of(key, from.get(key), to.get(key)))
        .iterator();
  }

  private final class Follower extends PullSubscription<CacheChange<V>> {
    // Guarded by the publisher.
    private final Deque<Step<V>> backlog = new ArrayDeque<>();
    private int backlogChanges;
    // Guarded by this.
    private SortedMap<Bytes, V> reached = Collections.emptySortedMap();
    private Iterator<CacheChange<V>> pending = Collections.emptyIterator();

    Follower(Subscriber<? super CacheChange<V>> subscriber) {
      super(subscriber);
    }

    void add(Step<V> step) {
      boolean isListed =
          step.changes() != null && backlogChanges + sizeOf(step) <= AbstractCache.BACKLOG_MAX;
      if (!isListed) {
        backlog.clear();
        backlogChanges = 0;
      }
      backlog.add(isListed ? step : new Step<>(step.values(), null));
      backlogChanges += isListed ? sizeOf(step) : 0;
    }

    private int sizeOf(Step<V> step) {
      return step.changes() == null ? 0 : Math.max(1, step.changes().size());
    }

    private @Nullable Step<V> poll() {
      synchronized (CacheChanges.this) {
        Step<V> step = backlog.poll();
        backlogChanges -= step == null ? 0 : sizeOf(step);
        return step;
      }
    }

    @Override
    protected synchronized @Nullable CacheChange<V> next() {
      return isEmpty() ? null : pending.next();
    }

    @Override
    protected synchronized boolean isEmpty() {
      while (!pending.hasNext()) {
        Step<V> step = poll();
        if (step == null) {
          return true;
        }
        pending =
            step.changes() == null ? difference(reached, step.values()) : step.changes().iterator();
        reached = step.values();
      }
      return false;
    }

    @Override
    protected void onTerminated() {
      followers.remove(this);
    }
  }
}
