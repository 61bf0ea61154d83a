package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.client.flow.LatestValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of some keys that follows the store through a watch. Reads are local and always see
 * one consistent revision, which lags behind the store by the delay of the watch.
 *
 * <p>So a read may be stale. To see a write whose revision you know, your own or another program's,
 * call {@link #awaitRevision} first.
 *
 * <p>While its watch has no member, the cache is {@link Standing#RESYNCING}: the copy stays as it
 * is, and later continues without a gap. If the missed changes are compacted or the store was
 * replaced, it lists all keys again, serves the old ones until then, and switches atomically.
 */
public final class Cache implements AutoCloseable {
  /** The maximum number of pending {@link #awaitRevision} calls. */
  public static final int AWAITING_MAX = 100_000;

  /**
   * After this silence the cache requests a bookmark, since writes of other keys may have raised
   * the revision.
   */
  private static final Duration BOOKMARK_AFTER = Duration.ofMillis(500);

  private final RecipeFuture<Cache> opened = new RecipeFuture<>(this::close);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Watcher> watcher = new CompletableFuture<>();
  // Guarded by {@code core}.
  private final CacheCore core = new CacheCore();
  private final TreeSet<RevisionWaiter> waiters =
      new TreeSet<>(
          Comparator.comparingLong((RevisionWaiter waiter) -> waiter.revision)
              .thenComparingLong(waiter -> waiter.number));
  private long nextWaiterNumber;
  private long version;
  private @Nullable Throwable failure;
  private boolean isEnded;
  private final LatestValue<Snapshot> snapshots =
      new LatestValue<>(core, () -> version, core::snapshot);

  /** The state of the cache. */
  public enum Standing {
    /** It receives the changes of the store. */
    FOLLOWING,
    /** The copy may be stale: it has lost its member, is catching up, or lists all keys again. */
    RESYNCING,
    /** It was closed, or a member refused the watch: the copy no longer changes. */
    ENDED
  }

  /**
   * The content of the cache at one moment. Immutable.
   *
   * @param revision the revision of all keys
   * @param keys the keys, ordered by unsigned bytes
   * @param standing the state of the cache
   */
  public record Snapshot(long revision, SortedMap<Bytes, KeyValue> keys, Standing standing) {}

  private Cache() {}

  /**
   * Opens a cache of all keys that begin with {@code prefix}, in UTF-8.
   *
   * @return completes once the keys have been listed; fails with {@link
   *     io.quorate.client.ClientException} if a member refuses. It waits while no member can be
   *     reached; cancel it to give up, and then call {@code stage.thenAccept(Cache::close)}: a
   *     cache that has just opened stays open, even if Reactor discards it.
   */
  public static CompletionStage<Cache> open(Client client, String prefix) {
    return open(client, Interval.prefix(prefix));
  }

  /** Opens a cache of {@code keys}; see {@link #open(Client, String)}. */
  public static CompletionStage<Cache> open(Client client, Interval keys) {
    Cache cache = new Cache();
    Watch watch = Watch.of(keys).withList().quiet(BOOKMARK_AFTER);
    cache.watcher.complete(
        Watcher.of(client.monitoredWatch(watch, cache.new Feed()), cache::accept, cache::end));
    return cache.opened;
  }

  /** Reads a key, as of {@link #revision()} or later. */
  public Optional<KeyValue> get(Bytes key) {
    synchronized (core) {
      return core.get(key);
    }
  }

  /** Reads a key, in UTF-8. */
  public Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(key));
  }

  /** The revision up to which the cache has all changes. */
  public long revision() {
    synchronized (core) {
      return core.revision();
    }
  }

  /** The state of the cache. */
  public Standing standing() {
    synchronized (core) {
      return core.standing();
    }
  }

  /** Returns all keys. This copies nothing, but the next change copies the map. */
  public Snapshot snapshot() {
    synchronized (core) {
      return core.snapshot();
    }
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
   * Publishes the current content, and then each change of keys or state. A slow subscriber gets
   * only the latest one, and always complete revisions. Completes when the cache is closed, and
   * fails with the reason if it ends otherwise. Each emitted snapshot costs a copy of the map.
   */
  public Publisher<Snapshot> snapshots() {
    return snapshots;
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
    snapshots.end(why);
    if (why == null) {
      ended.complete(null);
    } else {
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
      isChanged = core.accept(signal);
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
      opened.complete(this);
    }
    due.forEach(waiter -> waiter.future.complete(revision));
    if (isChanged) {
      snapshots.changed();
    }
  }

  private void setInterrupted(boolean isNow) {
    synchronized (core) {
      if (!core.setInterrupted(isNow)) {
        return;
      }
      version++;
    }
    snapshots.changed();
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
  }
}
