package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.StoreView;
import java.util.Arrays;
import java.util.List;

/**
 * Revisions that have deleted keys without a lease, newest first.
 *
 * @param next the revision at which the next page begins; 0 after the last page
 */
public record DeletionPage(List<Item> items, long next) {
  /** How many revisions of the store a page reads. */
  private static final int REVISIONS_MAX = 20_000;

  /**
   * One revision.
   *
   * @param prefix the key, or what all the keys begin with
   */
  public record Item(long revision, Bytes prefix, long keys) {
    private Item plus(Item other) {
      int common = Arrays.mismatch(prefix.unsafeArray(), other.prefix.unsafeArray());
      return new Item(revision, common < 0 ? prefix : prefix.slice(0, common), keys + other.keys);
    }
  }

  /** The page that begins at {@code last}, which is above the compact revision of {@code store}. */
  public static DeletionPage of(StoreView store, KeyRange keys, long last, PageLimits limits) {
    long before = Math.max(Math.max(0, store.compacted()), last - REVISIONS_MAX);
    FirstItems<Long, Item> page = newPage(limits);
    store.forEachRow(
        Revision.firstOf(before + 1),
        false,
        row -> {
          Revision link = row.previous();
          if (row.main() <= last && row.isTombstone() && keys.contains(row.key()) && link != null) {
            RevisionRow deleted = store.at(link);
            if (deleted != null && deleted.kv().lease() == 0) {
              page.add(-row.main(), new Item(row.main(), row.key(), 1), Item::plus);
            }
          }
          return row.main() <= last;
        });
    return new DeletionPage(page.items(), -page.next(-before));
  }

  /** The page that begins at {@code last}, which is not above the compact revision. */
  public static DeletionPage of(UndoView undo, KeyRange keys, long last, PageLimits limits) {
    FirstItems<Long, Item> page = newPage(limits);
    for (UndoSegment segment : undo.after(0)) {
      if (segment.span().from().main() <= last && page.admits(-segment.span().to().main())) {
        undo.scan(
            segment,
            keys,
            entry -> {
              if (entry.wasDeleted() && entry.until() <= last) {
                page.add(-entry.until(), new Item(entry.until(), entry.key(), 1), Item::plus);
              }
              return true;
            });
      }
    }
    return new DeletionPage(page.items(), -page.next(0L));
  }

  /** By negated revisions, so that the newest come first. */
  private static FirstItems<Long, Item> newPage(PageLimits limits) {
    return new FirstItems<>(limits, null, item -> item.prefix().size());
  }
}
