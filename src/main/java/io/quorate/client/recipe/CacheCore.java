package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Cache.Snapshot;
import io.quorate.client.recipe.Cache.Standing;
import java.util.Collections;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a cache, as a pure function of the signals of its watch. It always shows one
 * complete revision: a list is collected separately, and replaces the keys when it is complete.
 *
 * <p>A snapshot shares the map, and the first change after it copies the map. Not thread-safe.
 */
final class CacheCore {
  private TreeMap<Bytes, KeyValue> keys = new TreeMap<>();
  private @Nullable TreeMap<Bytes, KeyValue> pendingList;
  private long revision;
  private boolean isShared;
  private boolean isListing = true;
  private boolean isInterrupted;
  private boolean isOfFormerStore;
  private boolean isEnded;

  /** Whether a complete list has arrived. */
  boolean isListed() {
    return revision > 0;
  }

  long revision() {
    return revision;
  }

  /** Whether the keys include all changes up to {@code wanted}, a revision of the present store. */
  boolean hasReached(long wanted) {
    return !isOfFormerStore && revision >= wanted;
  }

  Standing standing() {
    if (isEnded) {
      return Standing.ENDED;
    }
    return isListing || isInterrupted ? Standing.RESYNCING : Standing.FOLLOWING;
  }

  /** Records whether the watch has lost its member; returns whether the state changed. */
  boolean setInterrupted(boolean isNow) {
    Standing before = standing();
    isInterrupted = isNow;
    return standing() != before;
  }

  Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(keys.get(key));
  }

  Snapshot snapshot() {
    isShared = true;
    return new Snapshot(revision, Collections.unmodifiableSortedMap(keys), standing());
  }

  /** Applies a signal; returns whether the keys or the state changed. */
  boolean accept(WatchSignal signal) {
    return switch (signal) {
      case WatchSignal.Listing listing -> list(listing);
      case WatchSignal.Resync resync -> {
        isListing = true;
        isOfFormerStore |= resync.compactedRevision() == 0;
        yield true;
      }
      case WatchSignal.Changes changes -> {
        if (isShared) {
          keys = new TreeMap<>(keys);
          isShared = false;
        }
        changes.changes().forEach(this::apply);
        revision = changes.revision();
        yield true;
      }
      case WatchSignal.Bookmark bookmark -> {
        revision = bookmark.revision();
        yield false;
      }
    };
  }

  private void apply(Change change) {
    if (change.isDelete()) {
      keys.remove(change.key());
    } else {
      keys.put(change.key(), change.kv());
    }
  }

  private boolean list(WatchSignal.Listing listing) {
    TreeMap<Bytes, KeyValue> list = pendingList;
    if (list == null || listing.isFirst()) {
      list = new TreeMap<>();
      pendingList = list;
    }
    for (KeyValue kv : listing.kvs()) {
      list.put(kv.key(), kv);
    }
    if (!listing.isLast()) {
      return false;
    }
    keys = list;
    pendingList = null;
    isShared = false;
    revision = listing.revision();
    isListing = false;
    isInterrupted = false;
    isOfFormerStore = false;
    return true;
  }

  /** The watch has ended. */
  void end() {
    pendingList = null;
    isEnded = true;
  }
}
