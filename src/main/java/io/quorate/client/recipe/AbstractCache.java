package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.client.flow.LatestValue;
import io.quorate.client.recipe.Cache.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of some keys that follows the store through a watch: a {@link Cache} or a {@link
 * TypedCache}. Reads are local and always see one consistent revision, which lags behind the store
 * by the delay of the watch.
 *
 * <p>So a read may be stale. To see a write whose revision you know, your own or another program's,
 * call {@link #awaitRevision} first.
 *
 * <p>While its watch has no member, the cache is {@link Standing#RESYNCING}: the copy stays as it
 * is, and later continues without a gap. If the missed changes are compacted or the store was
 * replaced, it lists all keys again, serves the old ones until then, and switches atomically.
 *
 * @param <V> the type of the values
 */
public abstract sealed class AbstractCache<V> implements AutoCloseable permits Cache, TypedCache {
  /** The maximum number of pending {@link #awaitRevision} calls. */
  public static final int AWAITING_MAX = 100_000;

  /** The maximum number of changes that wait for a subscriber of {@link #changes()}. */
  public static final int BACKLOG_MAX = 10_000;

  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  /**
   * After this silence the cache requests a bookmark, since writes of other keys may have raised
   * the revision.
   */
  private static final Duration BOOKMARK_AFTER = Duration.ofMillis(500);

  private final CompletableFuture<Void> opened = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Watcher> watcher = new CompletableFuture<>();
  // Guarded by {@code core}.
  private final CacheCore<V> core;
  private final TreeSet<RevisionWaiter> waiters =
      new TreeSet<>(
          Comparator.comparingLong((RevisionWaiter waiter) -> waiter.revision)
              .thenComparingLong(waiter -> waiter.number));
  private long nextWaiterNumber;
  private long version;
  private @Nullable Throwable failure;
  private boolean isEnded;
  private final List<LatestValue<?>> views = new ArrayList<>();
  private final CacheChanges<V> changes;

  AbstractCache(Function<KeyValue, V> decoder) {
    core = new CacheCore<>(decoder);
    changes = new CacheChanges<>(core.content().values());
  }

  /** Starts the watch; completes with {@code self} when the keys are listed. */
  final <C extends AbstractCache<V>> CompletionStage<C> start(
      Client client, Interval keys, C self) {
    Watch watch = Watch.of(keys).withList().quiet(BOOKMARK_AFTER);
    watcher.complete(Watcher.of(client.monitoredWatch(watch, new Feed()), this::accept, this::end));
    RecipeFuture<C> result = new RecipeFuture<>(this::close);
    var _ = opened.whenComplete((_, why) -> result.settle(self, why));
    return result;
  }

  /** Publishes {@code view} of the content, whenever the keys or the state have changed. */
  final <S> Publisher<S> publish(Function<CacheCore.Content<V>, S> view) {
    LatestValue<S> latest =
        new LatestValue<>(core, () -> version, () -> view.apply(core.content()));
    views.add(latest);
    return latest;
  }

  final CacheCore.Content<V> content() {
    synchronized (core) {
      return core.content();
    }
  }

  /** Reads a key, as of {@link #revision()} or later. */
  public Optional<V> get(Bytes key) {
    return Optional.ofNullable(content().values().get(key));
  }

  /** Reads a key, in UTF-8. */
  public Optional<V> get(String key) {
    return get(Bytes.utf8(key));
  }

  /**
   * All keys at one revision, ordered by unsigned bytes. The map is immutable, and costs no copy.
   */
  public SortedMap<Bytes, V> values() {
    return content().values();
  }

  /** The revision up to which the cache has all changes. */
  public long revision() {
    return content().revision();
  }

  /** The state of the cache. */
  public Standing standing() {
    return content().standing();
  }

  /**
   * Waits until the cache has all changes up to {@code revision}. If that revision changed only
   * other keys, this takes up to half a second, as long as a member can be reached.
   *
   * @return the revision of the cache then. Fails with {@link RecipeException.TimedOut} after
   *     {@code within}, with {@link RecipeException.Crowded} if {@link #AWAITING_MAX} calls are
   *     already waiting, and with the reason if the cache has ended
   */
  public CompletionStage<Long> awaitRevision(long revision, Duration within) {
    RevisionWaiter waiter;
    synchronized (core) {
      waiter = new RevisionWaiter(revision, nextWaiterNumber++);
      if (core.hasReached(revision)) {
        waiter.future.complete(core.revision());
        return waiter.future;
      }
      Throwable why = isEnded ? failure() : crowded();
      if (why != null) {
        waiter.future.completeExceptionally(why);
        return waiter.future;
      }
      waiters.add(waiter);
    }
    return waiter.future.failAfter(
        within, () -> new RecipeException.TimedOut("wait for revision " + revision, within));
  }

  private @Nullable Throwable crowded() {
    return waiters.size() < AWAITING_MAX ? null : new RecipeException.Crowded(AWAITING_MAX);
  }

  private Throwable failure() {
    Throwable why = failure;
    return why == null ? new RecipeException.Closed("the cache") : why;
  }

  /**
   * Publishes the present keys as creations, and then each change, in order. After a new list, or
   * if a subscriber is {@link #BACKLOG_MAX} changes behind, it gets the difference to the present
   * keys instead. Completes when the cache is closed, and fails with the reason if it ends
   * otherwise.
   */
  public Publisher<CacheChange<V>> changes() {
    return changes;
  }

  /**
   * Calls {@code listener} with each of the {@link #changes()}, until the cache ends. It runs on
   * the calling thread or an I/O thread of the client, which it must not block. An exception is
   * logged.
   */
  public void onChange(Consumer<? super CacheChange<V>> listener) {
    changes.listen(Objects.requireNonNull(listener, "listener"));
  }

  /**
   * Completes when the cache is closed; fails with the {@link io.quorate.client.ClientException}
   * that ended it otherwise.
   */
  public CompletionStage<Void> ended() {
    return RecipeFuture.of(ended.minimalCompletionStage(), Function.identity());
  }

  /** Stops following the store. The content can still be read. */
  @Override
  public void close() {
    end(null);
  }

  private void end(@Nullable Throwable why) {
    List<RevisionWaiter> remaining;
    synchronized (core) {
      if (isEnded) {
        return;
      }
      isEnded = true;
      failure = why;
      core.end();
      version++;
      remaining = new ArrayList<>(waiters);
      waiters.clear();
    }
    var _ = watcher.thenAccept(Watcher::close);
    Throwable reason = failure();
    opened.completeExceptionally(reason);
    remaining.forEach(waiter -> waiter.future.completeExceptionally(reason));
    views.forEach(view -> view.end(why));
    changes.end(why);
    if (why == null) {
      ended.complete(null);
    } else {
      if (!(why instanceof ClientException.Closed)) {
        LOG.log(System.Logger.Level.WARNING, "a cache no longer follows the store", why);
      }
      ended.completeExceptionally(why);
    }
  }

  private void accept(WatchSignal signal) {
    List<RevisionWaiter> due = new ArrayList<>();
    boolean isListed;
    boolean isChanged;
    long revision;
    synchronized (core) {
      if (isEnded) {
        return;
      }
      isChanged = core.accept(signal, changes::add);
      isListed = core.isListed();
      revision = core.revision();
      if (isChanged) {
        version++;
      }
      while (!waiters.isEmpty() && core.hasReached(waiters.first().revision)) {
        due.add(waiters.pollFirst());
      }
    }
    if (isListed && !opened.isDone()) {
      opened.complete(null);
    }
    due.forEach(waiter -> waiter.future.complete(revision));
    if (isChanged) {
      changes.drain();
      views.forEach(LatestValue::changed);
    }
  }

  private void setInterrupted(boolean isNow) {
    synchronized (core) {
      if (!core.setInterrupted(isNow)) {
        return;
      }
      version++;
    }
    views.forEach(LatestValue::changed);
  }

  /** A call of {@link #awaitRevision}. The number distinguishes calls for the same revision. */
  private final class RevisionWaiter {
    final long revision;
    final long number;
    final RecipeFuture<Long> future = new RecipeFuture<>(this::withdraw);

    RevisionWaiter(long revision, long number) {
      this.revision = revision;
      this.number = number;
    }

    private void withdraw() {
      synchronized (core) {
        waiters.remove(this);
      }
    }
  }

  /** Hears whether the watch is up to date. */
  private final class Feed implements Watch.Monitor {
    @Override
    public void onInterrupted() {
      setInterrupted(true);
    }

    @Override
    public void onCaughtUp() {
      setInterrupted(false);
    }

    @Override
    public void onListFailed(ClientException.Unavailable why) {
      if (!opened.isDone()) {
        end(why);
      }
    }
  }
}
