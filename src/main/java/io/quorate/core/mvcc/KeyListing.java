package io.quorate.core.mvcc;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys under a prefix in pages, in key order and without their values. Deleted keys count
 * as work until they are compacted, so a page may be empty and still have a successor.
 *
 * @param prefix empty for all keys
 * @param from the key at which the page begins; it may lie outside the prefix
 * @param revision at which revision, 0 or less for the newest
 * @param withDeleted whether to list the tombstones that are not compacted
 */
public record KeyListing(
    Bytes prefix, Bytes from, long revision, boolean withDeleted, PageLimits limits) {
  /**
   * A key, or the common prefix of one or more keys.
   *
   * @param pair null for a prefix
   */
  public record Item(Bytes name, @Nullable SizedPair pair) {}

  /**
   * One page.
   *
   * @param next the key at which the next page begins; empty after the last page
   * @param scanned how many live keys were examined
   */
  public record Page(List<Item> items, Bytes next, long scanned) {}

  /**
   * One level of the tree that {@code separator} forms. It seeks past each child, so its cost does
   * not depend on the number of keys below them. Throws as {@link RangeReader#check} does.
   */
  public Page children(StoreView view, Bytes separator) {
    BytePattern pattern = new BytePattern(separator, false);
    return read(view, rest(), key -> true, key -> pattern.endIn(key, prefix.size()));
  }

  /** The keys that contain {@code part} after the prefix; throws as {@link #children} does. */
  public Page search(StoreView view, Bytes part, boolean ignoresCase) {
    return search(view, rest(), new BytePattern(part, ignoresCase));
  }

  /** The keys from {@link #from} on that have the prefix. */
  public KeyRange rest() {
    KeyRange all = KeyRange.prefix(prefix);
    return from.compareTo(all.from()) > 0 ? new KeyRange(from, all.to()) : all;
  }

  /** A search in {@code keys}, which are some of {@link #rest}. */
  public Page search(StoreView view, KeyRange keys, BytePattern pattern) {
    return read(view, keys, key -> pattern.isIn(key, prefix.size()), key -> BytePattern.ABSENT);
  }

  /**
   * @param commonBytes the length of the prefix that stands for a key, or {@code ABSENT}
   */
  private Page read(
      StoreView view, KeyRange rest, Predicate<Bytes> selects, ToIntFunction<Bytes> commonBytes) {
    RangeReader.check(view, revision);
    long at = revision > 0 ? revision : view.revision();
    List<Item> items = new ArrayList<>();
    long bytes = 0;
    long work = 0;
    long scanned = 0;
    try (StoreView.Scan scan = view.scan(rest, at, false)) {
      for (RevisionRow newest = scan.nextNewest(); newest != null; newest = scan.nextNewest()) {
        Bytes key = newest.key();
        if (work >= limits.work()) {
          return new Page(items, key, scanned);
        }
        int passed = view.passedRows();
        RevisionRow row = view.newestUpTo(newest, at);
        work += PageLimits.workOf(key.size()) + (view.passedRows() - passed) * PageLimits.workOf(0);
        if (row != null && newest.main() > at) {
          // Earlier versions are read with their values.
          work += row.kv().value().size();
        }
        if (row == null || (row.isTombstone() && (!withDeleted || row.main() < view.compacted()))) {
          continue;
        }
        if (selects.test(key)) {
          int common = commonBytes.applyAsInt(key);
          Bytes name = common == BytePattern.ABSENT ? key : key.slice(0, common);
          bytes += name.size();
          if (!limits.admit(items.size() + 1, bytes)) {
            return new Page(items, key, scanned);
          }
          if (common == BytePattern.ABSENT) {
            items.add(
                new Item(name, row.isTombstone() ? new SizedPair(row.kv(), 0) : view.sized(row)));
          } else {
            items.add(new Item(name, null));
            scan.skipTo(KeyRange.prefix(name).to());
          }
        }
        scanned++;
      }
    }
    return new Page(items, Bytes.EMPTY, scanned);
  }
}
