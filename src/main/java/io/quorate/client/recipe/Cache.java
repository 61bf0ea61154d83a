package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.recipe.core.CacheCore;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;

/** A cache of keys as they are stored. {@link TypedCache} decodes their values. */
public final class Cache extends AbstractCache<KeyValue> {
  private final Publisher<Snapshot> snapshots = publish(Cache::snapshotOf);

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

  private Cache(Client client, Interval keys) {
    super(client, keys, kv -> kv);
  }

  /**
   * Opens a cache of all keys that begin with {@code prefix}, in UTF-8.
   *
   * @return completes once the keys have been listed; fails with the {@link
   *     io.quorate.client.ClientException} of a read if a member refuses, or none can be reached.
   *     Where results can be discarded, as in Reactor, use an {@link Acquisition}
   */
  public static CompletionStage<Cache> open(Client client, String prefix) {
    return open(client, Interval.prefix(prefix));
  }

  /** Opens a cache of {@code keys}; see {@link #open(Client, String)}. */
  public static CompletionStage<Cache> open(Client client, Interval keys) {
    Cache cache = new Cache(client, keys);
    return cache.start(keys, cache);
  }

  /** Returns all keys with their revision. This copies nothing. */
  public Snapshot snapshot() {
    return snapshotOf(content());
  }

  /**
   * Publishes the current content, and then each change of keys or state. A slow subscriber gets
   * only the latest one, and always complete revisions. Ends as {@link #changes()} does.
   */
  public Publisher<Snapshot> snapshots() {
    return snapshots;
  }

  private static Snapshot snapshotOf(CacheCore.Content<KeyValue> content) {
    return new Snapshot(content.revision(), content.values(), content.standing());
  }
}
