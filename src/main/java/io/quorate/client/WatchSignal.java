package io.quorate.client;

import java.util.List;

/**
 * A signal of a watch. With each signal, everything up to its {@link #revision()} has been
 * delivered, once and in order. A revision is never split between signals.
 */
public sealed interface WatchSignal {
  /** The revision up to which everything has been delivered. */
  long revision();

  /** The changes of a {@link Changes}; empty for any other signal. */
  default List<Change> changes() {
    return List.of();
  }

  /**
   * The keys at {@code revision}, before any change.
   *
   * @param revision the revision of the whole list, which may arrive in several parts
   * @param kvs the keys in order, after those of the previous part
   * @param isFirst whether the list begins: discard all previous state
   * @param isLast whether the list ends: keys that were not listed do not exist
   */
  record Listing(long revision, List<KeyValue> kvs, boolean isFirst, boolean isLast)
      implements WatchSignal {}

  /**
   * Changes.
   *
   * @param revision the revision of the last change
   * @param changes complete revisions in order; at least one change
   */
  record Changes(long revision, List<Change> changes) implements WatchSignal {}

  /**
   * There were no other changes up to {@code revision}.
   *
   * @param revision a revision where another watch could resume
   */
  record Bookmark(long revision) implements WatchSignal {}

  /**
   * The next changes cannot be delivered, because they are compacted or the store was replaced. A
   * new list with the current keys follows; that of another store may have a lower revision. Only a
   * watch that began with a list gets this signal; any other fails with {@link
   * ClientException.Compacted} or {@link ClientException.StoreReplaced}.
   *
   * @param revision the revision up to which everything has been delivered
   * @param compactedRevision the oldest revision that can be read; 0 if the store was replaced
   */
  record Resync(long revision, long compactedRevision) implements WatchSignal {}
}
