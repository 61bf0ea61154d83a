package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchSignal;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Operation;
import io.quorate.client.driver.Scope;
import io.quorate.client.flow.LatestValue;
import io.quorate.client.recipe.Cache.Standing;
import io.quorate.client.recipe.core.CacheCore;
import io.quorate.client.recipe.core.CacheFeed;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;
import java.util.function.BooleanSupplier;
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
 * replaced, it lists all keys again, serves the old ones until then, and switches atomically. After
 * its end, the content can still be read.
 *
 * @param <V> the type of the values
 */
public abstract sealed class AbstractCache<V> extends Recipe implements AutoCloseable
    permits Cache, TypedCache {
  /** The maximum number of pending {@link #awaitRevision} calls. */
  public static final int AWAITING_MAX = 100_000;

  /** The maximum number of changes that wait for a subscriber of {@link #changes()}. */
  public static final int BACKLOG_MAX = 10_000;

  // Guarded by {@code core}, and not by the driver, since it runs a codec.
  private final CacheCore<V> core;
  private long version;
  private final List<LatestValue<?>> views = new ArrayList<>();
  private final CacheChanges<V> changes;

  /** Only for steps. */
  private final CacheFeed feed = new CacheFeed(this::accept, this::setInterrupted);

  AbstractCache(Client client, Interval keys, Function<KeyValue, V> decoder) {
    super(client, () -> Driver.of(client).open(client, describe(keys)));
    core = new CacheCore<>(decoder);
    changes = new CacheChanges<>(describe(keys), core.content().values());
  }

  static String describe(Interval keys) {
    return "the cache of " + keys.key();
  }

  /** Starts the watch; completes with {@code self} when the keys are listed. */
  final <C extends AbstractCache<V>> CompletionStage<C> start(Interval keys, C self) {
    return Operation.<C>start(
        driver,
        this::scope,
        call -> {
          Scope scope = call.scope();
          scope.onEnd(
              why -> scope.tell(() -> end(why instanceof RecipeException.Closed ? null : why)));
          feed.start(scope, keys, () -> call.handOver(self));
        });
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
   * other keys, the cache asks its member.
   *
   * @return the revision of the cache then. Fails with {@link RecipeException.TimedOut} after
   *     {@code within}, with {@link RecipeException.Crowded} if {@link #AWAITING_MAX} calls are
   *     already waiting, and with the reason if the cache has ended
   */
  public CompletionStage<Long> awaitRevision(long revision, Duration within) {
    synchronized (core) {
      if (core.hasReached(revision)) {
        ClientFuture<Long> reached = new ClientFuture<>();
        reached.complete(core.revision());
        return reached;
      }
    }
    return this.<Long>operation(call -> {
      call.failAfter(
          within, () -> new RecipeException.TimedOut("wait for revision " + revision, within));
      feed.await(call.scope(), revision, AWAITING_MAX, call::succeed);
    });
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
   * the calling thread or an I/O thread of the client, which it must not block. Whatever it throws
   * is logged.
   */
  public void onChange(Consumer<? super CacheChange<V>> listener) {
    changes.listen(Objects.requireNonNull(listener, "listener"));
  }

  private void end(@Nullable Throwable why) {
    synchronized (core) {
      core.end();
      version++;
    }
    views.forEach(view -> view.end(why));
    changes.end(why);
  }

  private void accept(WatchSignal signal) {
    update(() -> core.accept(signal, changes::add));
  }

  private void setInterrupted(boolean isNow) {
    update(() -> core.setInterrupted(isNow));
  }

  private void update(BooleanSupplier change) {
    boolean isChanged;
    long reached;
    Standing standing;
    synchronized (core) {
      isChanged = core.standing() != Standing.ENDED && change.getAsBoolean();
      version += isChanged ? 1 : 0;
      reached = core.hasReached(1) ? core.revision() : 0;
      standing = core.standing();
    }
    step(_ -> feed.onUpdated(reached, standing == Standing.FOLLOWING));
    if (isChanged) {
      changes.drain();
      views.forEach(LatestValue::changed);
    }
  }
}
