package io.quorate.core.undo;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.StoreView;
import java.util.List;
import java.util.Objects;

/**
 * One page of the keys as they were at a revision, which may be compacted. A key that existed, but
 * whose value was not kept, has the size {@link Retired#LOST}. Keys that are gone since are missing
 * if they were locks, or fall into a gap, an eviction or an excluded prefix. Everything else is
 * exact.
 *
 * @param part what a key must contain
 */
public record PastRange(
    KeyRange keys, Bytes part, long revision, boolean withValues, PageLimits limits) {
  /**
   * One page.
   *
   * @param next the key at which the next page begins; empty after the last page
   */
  public record Page(List<SizedPair> pairs, Bytes next) {}

  /** Reads the store. That is the result, unless the revision is compacted. */
  public Page begin(StoreView store) {
    long at = Math.max(revision, store.compacted());
    RangeReader.check(store, at);
    KeyListing.Page listed =
        new KeyListing(Bytes.EMPTY, keys.from(), at, false, limits)
            .search(store, keys, new BytePattern(part, false));
    FirstItems<Bytes, SizedPair> page = pageUpTo(listed.next());
    for (KeyListing.Item item : listed.items()) {
      SizedPair pair = Objects.requireNonNull(item.pair());
      MvccKeyValue kv = pair.kv();
      if (kv.createRevision() > revision || !page.admits(kv.key())) {
        continue;
      }
      if (kv.modRevision() > revision) {
        // Unless a segment has the earlier version.
        pair = Retired.lost(kv, kv.createRevision(), 1);
      } else if (withValues) {
        pair =
            new SizedPair(Objects.requireNonNull(store.get(kv.key(), at)).kv(), pair.valueBytes());
      }
      page.add(kv.key(), pair, (first, second) -> second);
    }
    return new Page(page.items(), page.next(Bytes.EMPTY));
  }

  /**
   * Adds the retired versions.
   *
   * @throws io.quorate.base.EtcdException {@code COMPACTED} if they do not reach back far enough
   */
  public Page complete(Page stored, UndoView undo) {
    if (revision < undo.firstRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
    BytePattern pattern = new BytePattern(part, false);
    FirstItems<Bytes, SizedPair> page = pageUpTo(stored.next());
    stored.pairs().forEach(pair -> page.add(pair.kv().key(), pair, (first, second) -> second));
    for (UndoSegment segment : undo.after(revision)) {
      undo.scan(
          segment,
          keys,
          entry -> {
            MvccKeyValue kv = entry.kv();
            if (kv.createRevision() <= revision
                && revision < entry.until()
                && page.admits(entry.key())
                && pattern.isIn(entry.key(), 0)) {
              // A later version proves that the key existed. Older ones follow, and replace it.
              SizedPair pair =
                  kv.modRevision() <= revision
                      ? entry.pair(withValues)
                      : Retired.lost(kv, kv.createRevision(), 1);
              page.add(entry.key(), pair, (first, second) -> second);
            }
            return page.admits(entry.key());
          });
    }
    return new Page(page.items(), page.next(Bytes.EMPTY));
  }

  private FirstItems<Bytes, SizedPair> pageUpTo(Bytes next) {
    return new FirstItems<>(limits, next.isEmpty() ? null : next, pair -> pair.kv().heapBytes());
  }
}
