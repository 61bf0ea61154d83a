package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchSignal;
import io.quorate.client.codec.CodecException;
import io.quorate.client.recipe.Cache.Standing;
import io.quorate.client.recipe.CacheChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The content of a cache, as a pure function of the signals of its watch. It always shows one
 * complete revision: a list is collected separately, and replaces the keys when it is complete.
 *
 * <p>The maps are immutable, and share what a change leaves alone. Not thread-safe.
 */
public final class CacheCore<V> {
  /** The cache at one moment. */
  public record Content<V>(
      long revision,
      SortedMap<Bytes, V> values,
      SortedMap<Bytes, CodecException> malformed,
      Standing standing) {}

  /**
   * A new content of the cache.
   *
   * @param changes lead to it from the previous one; null if they must be found by comparison
   */
  public record Step<V>(SortedMap<Bytes, V> values, @Nullable List<CacheChange<V>> changes) {}

  /** The keys as they are stored, their last good values, and why the present ones are not good. */
  private record Keys<V>(
      TreePMap<Bytes, KeyValue> stored,
      TreePMap<Bytes, V> values,
      TreePMap<Bytes, CodecException> malformed) {
    Keys() {
      this(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());
    }

    Keys<V> plus(KeyValue kv, @Nullable V value, @Nullable CodecException why) {
      Bytes key = kv.key();
      return new Keys<>(
          stored.plus(key, kv),
          value == null ? values : values.plus(key, value),
          why == null ? malformed.minus(key) : malformed.plus(key, why));
    }

    Keys<V> minus(Bytes key) {
      return new Keys<>(stored.minus(key), values.minus(key), malformed.minus(key));
    }
  }

  private final Function<KeyValue, V> decoder;
  private Keys<V> keys = new Keys<>();
  private Keys<V> pendingList = new Keys<>();
  private long revision;
  private boolean isListing = true;
  private boolean isInterrupted;
  private boolean isOfFormerStore;
  private boolean isEnded;

  /** {@code decoder} fails only with a {@link CodecException}. */
  public CacheCore(Function<KeyValue, V> decoder) {
    this.decoder = decoder;
  }

  /** The revision up to which it has all changes. */
  public long revision() {
    return revision;
  }

  /** Whether the keys include all changes up to {@code wanted}, a revision of the present store. */
  public boolean hasReached(long wanted) {
    return !isOfFormerStore && revision >= wanted;
  }

  /** The state of the cache. */
  public Standing standing() {
    if (isEnded) {
      return Standing.ENDED;
    }
    return isListing || isInterrupted ? Standing.RESYNCING : Standing.FOLLOWING;
  }

  /** Records whether the watch has lost its member; returns whether the state changed. */
  public boolean setInterrupted(boolean isNow) {
    Standing before = standing();
    isInterrupted = isNow;
    return standing() != before;
  }

  /** The cache at this moment. */
  public Content<V> content() {
    return new Content<>(revision, keys.values(), keys.malformed(), standing());
  }

  /** Applies a signal; returns whether the keys or the state changed. */
  public boolean accept(WatchSignal signal, Consumer<Step<V>> onStep) {
    return switch (signal) {
      case WatchSignal.Listing listing -> list(listing, onStep);
      case WatchSignal.Resync resync -> {
        isListing = true;
        isOfFormerStore |= resync.compactedRevision() == 0;
        yield true;
      }
      case WatchSignal.Changes changes -> {
        List<CacheChange<V>> applied = new ArrayList<>();
        changes.changes().forEach(change -> apply(change, applied));
        onStep.accept(new Step<>(keys.values(), applied));
        revision = changes.revision();
        yield true;
      }
      case WatchSignal.Bookmark bookmark -> {
        revision = bookmark.revision();
        yield false;
      }
    };
  }

  private void apply(Change change, List<CacheChange<V>> applied) {
    Bytes key = change.key();
    V previous = keys.values().get(key);
    keys = change.isDelete() ? keys.minus(key) : plus(keys, change.kv());
    if (change.isDelete() ? previous != null : !keys.malformed().containsKey(key)) {
      applied.add(
          new CacheChange<>(
              key, Optional.ofNullable(previous), Optional.ofNullable(keys.values().get(key))));
    }
  }

  private Keys<V> plus(Keys<V> others, KeyValue kv) {
    V known = keys.values().get(kv.key());
    if (kv.equals(keys.stored().get(kv.key()))) {
      return others.plus(kv, known, keys.malformed().get(kv.key()));
    }
    try {
      return others.plus(kv, decoder.apply(kv), null);
    } catch (CodecException e) {
      return others.plus(kv, known, e);
    }
  }

  private boolean list(WatchSignal.Listing listing, Consumer<Step<V>> onStep) {
    if (listing.isFirst()) {
      pendingList = new Keys<>();
    }
    for (KeyValue kv : listing.kvs()) {
      pendingList = plus(pendingList, kv);
    }
    if (!listing.isLast()) {
      return false;
    }
    keys = pendingList;
    pendingList = new Keys<>();
    onStep.accept(new Step<>(keys.values(), null));
    revision = listing.revision();
    isListing = false;
    isInterrupted = false;
    isOfFormerStore = false;
    return true;
  }

  /** The watch has ended. */
  public void end() {
    pendingList = new Keys<>();
    isEnded = true;
  }
}
