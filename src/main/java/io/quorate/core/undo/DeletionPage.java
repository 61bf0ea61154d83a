package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.StoreView;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Revisions that have deleted keys without a lease, newest first.
 *
 * @param next the revision at which the next page begins; 0 after the last page
 */
public record DeletionPage(List<Item> items, long next) {
  /** How many revisions of the store a page reads. */
  private static final int REVISIONS_MAX = 20_000;

  /** The default of {@code --max-txn-ops}. */
  private static final int NAMES_MAX = 128;

  private static final int NAME_BYTES_MAX = 1024;

  /**
   * One revision.
   *
   * @param prefix the key, or what all the keys begin with
   * @param created the highest create revision of the keys
   * @param modified their highest mod revision
   * @param names all the keys, or none if they are many or long
   * @param last the last version of a single key, if it was asked for
   */
  public record Item(
      long revision,
      Bytes prefix,
      long keyCount,
      long created,
      long modified,
      List<Bytes> names,
      @Nullable SizedPair last) {
    private static Item of(long revision, MvccKeyValue kv, @Nullable SizedPair last) {
      List<Bytes> names = kv.key().size() <= NAME_BYTES_MAX ? List.of(kv.key()) : List.of();
      return new Item(revision, kv.key(), 1, kv.createRevision(), kv.modRevision(), names, last);
    }

    private Item plus(Item other) {
      boolean isNamed =
          keyCount + other.keyCount <= Math.min(NAMES_MAX, names.size() + other.names.size());
      int common = Arrays.mismatch(prefix.unsafeArray(), other.prefix.unsafeArray());
      return new Item(
          revision,
          common < 0 ? prefix : prefix.slice(0, common),
          keyCount + other.keyCount,
          Math.max(created, other.created),
          Math.max(modified, other.modified),
          isNamed ? Stream.concat(names.stream(), other.names.stream()).toList() : List.of(),
          null);
    }

    private long bytes() {
      return prefix.size()
          + names.stream().mapToLong(Bytes::size).sum()
          + (last == null ? 0 : last.kv().heapBytes());
    }
  }

  /** The page that begins at {@code last}, which is above the compact revision of {@code store}. */
  public static DeletionPage of(
      StoreView store, KeyRange keys, long last, PageLimits limits, Predicate<Bytes> withValue) {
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
              MvccKeyValue kv = deleted.kv();
              SizedPair pair =
                  withValue.test(kv.key()) ? new SizedPair(kv, kv.value().size()) : null;
              page.add(-row.main(), Item.of(row.main(), kv, pair), Item::plus);
            }
          }
          return row.main() <= last;
        });
    return new DeletionPage(page.items(), -page.next(-before));
  }

  /** The page that begins at {@code last}, which is not above the compact revision. */
  public static DeletionPage of(
      UndoView undo, KeyRange keys, long last, PageLimits limits, Predicate<Bytes> withValue) {
    FirstItems<Long, Item> page = newPage(limits);
    for (UndoSegment segment : undo.after(0)) {
      if (segment.span().from().main() <= last && page.admits(-segment.span().to().main())) {
        undo.scan(
            segment,
            keys,
            entry -> {
              if (entry.isListedDeletion() && entry.until() <= last) {
                SizedPair pair =
                    page.isVacant(-entry.until()) && withValue.test(entry.key())
                        ? entry.pair(true)
                        : null;
                page.add(-entry.until(), Item.of(entry.until(), entry.kv(), pair), Item::plus);
              }
              return true;
            });
      }
    }
    return new DeletionPage(page.items(), -page.next(0L));
  }

  /** By negated revisions, so that the newest come first. */
  private static FirstItems<Long, Item> newPage(PageLimits limits) {
    return new FirstItems<>(limits, null, Item::bytes);
  }
}
