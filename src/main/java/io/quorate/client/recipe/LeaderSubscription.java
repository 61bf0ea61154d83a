package io.quorate.client.recipe;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.flow.PullSubscription;
import io.quorate.client.recipe.Election.Leader;
import io.quorate.client.recipe.core.Line;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to the leaders of an election. It tracks all candidates, and requests the next
 * signal of the watch only when all leaders of the previous one are emitted. So the queue is
 * limited to the leaders of one signal.
 */
final class LeaderSubscription extends PullSubscription<Leader> {
  private final Line candidates = new Line();
  private final Queue<Leader> leaders = new ArrayDeque<>();
  private Leader lastLeader = Leader.NONE;
  private final CompletableFuture<Subscription> feed = new CompletableFuture<>();
  private boolean isRequested;

  LeaderSubscription(Subscriber<? super Leader> subscriber) {
    super(subscriber);
  }

  void start(Client client, Watch watch) {
    signalSubscribe();
    client.watch(watch).subscribe(new Feed());
  }

  @Override
  protected @Nullable Leader next() {
    Subscription subscription;
    synchronized (this) {
      Leader next = leaders.poll();
      subscription = feed.getNow(null);
      if (next != null || isRequested || subscription == null) {
        return next;
      }
      isRequested = true;
    }
    // Outside the lock, since the watch may respond on this thread, which calls drain() again.
    subscription.request(1);
    return null;
  }

  @Override
  protected synchronized boolean isEmpty() {
    return leaders.isEmpty();
  }

  /** Receives changes of the candidates, one signal at a time. */
  private final class Feed implements Subscriber<WatchSignal> {
    @Override
    public void onSubscribe(Subscription given) {
      feed.complete(given);
      drain();
    }

    @Override
    public void onNext(WatchSignal signal) {
      onSignal(signal);
      drain();
    }

    @Override
    public void onError(Throwable why) {
      end(why);
    }

    @Override
    public void onComplete() {
      end(null);
    }
  }

  private synchronized void onSignal(WatchSignal signal) {
    isRequested = false;
    apply(signal);
  }

  private void apply(WatchSignal signal) {
    if (signal instanceof WatchSignal.Listing listing) {
      if (listing.isFirst()) {
        candidates.clear();
      }
      listing.kvs().forEach(candidates::put);
      if (listing.isLast()) {
        updateLeader();
      }
    } else if (signal instanceof WatchSignal.Changes changes) {
      long revision = 0;
      for (Change change : changes.changes()) {
        if (change.revision() != revision && revision != 0) {
          updateLeader();
        }
        revision = change.revision();
        candidates.apply(change);
      }
      updateLeader();
    }
  }

  /** Queues the leader if the leader or its value has changed. */
  private void updateLeader() {
    Leader now = candidates.first().map(Leader::of).orElse(Leader.NONE);
    if (!now.equals(lastLeader)) {
      lastLeader = now;
      leaders.add(now);
    }
  }

  @Override
  protected void onTerminated() {
    var _ = feed.thenAccept(Subscription::cancel);
  }
}
