package io.quorate.core.undo;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.SizedPair;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Continues the listings of the store with what compactions have removed from it. */
public final class PastListing {
  private PastListing() {}

  /**
   * Adds the deleted keys to a page of {@code listing}, at a revision that is not compacted.
   *
   * @param part what a key must contain after the prefix
   * @param separator where a key is cut to stand for its level; empty to list all levels
   */
  public static KeyListing.Page withDeleted(
      KeyListing listing,
      KeyListing.Page stored,
      BytePattern part,
      Optional<BytePattern> separator,
      UndoView undo) {
    int skipped = listing.prefix().size();
    Function<Bytes, Integer> levelEnd =
        key -> separator.map(it -> it.endIn(key, skipped)).orElse(BytePattern.ABSENT);
    FirstItems<Bytes, KeyListing.Item> page =
        new FirstItems<>(
            listing.limits(),
            stored.next().isEmpty() ? null : stored.next(),
            item -> item.name().size());
    stored.items().forEach(item -> page.add(item.name(), item, (newer, older) -> newer));
    for (UndoSegment segment : undo.after(0)) {
      undo.scan(
          segment,
          listing.rest(),
          entry -> {
            Bytes key = entry.key();
            if (entry.wasDeleted() && part.isIn(key, skipped)) {
              int end = levelEnd.apply(key);
              KeyListing.Item item =
                  end == BytePattern.ABSENT
                      ? new KeyListing.Item(key, deletion(entry))
                      : new KeyListing.Item(key.slice(0, end), null);
              // A level in which the page of the store ends belongs to the next page.
              if (item.pair() != null || !stored.next().startsWith(item.name())) {
                page.add(item.name(), item, (newer, older) -> newer);
              }
            }
            return page.admits(key);
          });
    }
    return new KeyListing.Page(page.items(), page.next(Bytes.EMPTY), stored.scanned());
  }

  /**
   * The changes of {@code key} up to {@code revision}, which is positive.
   *
   * @param stored the last page of its changes in the store
   */
  public static KeyHistory history(
      Bytes key,
      long revision,
      boolean withValues,
      PageLimits limits,
      KeyHistory stored,
      UndoView undo) {
    // By negated revisions, so that the newest come first.
    FirstItems<Long, SizedPair> page =
        new FirstItems<>(limits, null, pair -> pair.kv().heapBytes());
    Consumer<SizedPair> add =
        change -> {
          if (change.kv().modRevision() <= revision) {
            page.add(-change.kv().modRevision(), change, (newer, older) -> newer);
          }
        };
    stored.changes().forEach(add);
    for (UndoSegment segment : undo.after(0)) {
      undo.scan(
          segment,
          KeyRange.single(key),
          entry -> {
            long written = entry.kv().modRevision();
            if (entry.wasDeleted()) {
              add.accept(deletion(entry));
            } else {
              // Has no effect if the successor was kept.
              add.accept(Retired.lost(entry.kv(), entry.until(), entry.kv().version() + 1));
            }
            if (written <= revision && page.admits(-written)) {
              add.accept(entry.pair(withValues));
            }
            return page.admits(-written);
          });
    }
    if (page.items().isEmpty() && revision < undo.firstRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
    return new KeyHistory(page.items(), -page.next(0L));
  }

  private static SizedPair deletion(Retired entry) {
    return new SizedPair(MvccKeyValue.tombstone(entry.key(), entry.until()), 0);
  }
}
