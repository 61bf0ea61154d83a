package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the changes of a key. A transaction that wrote the key twice has one change, its last.
 * Compacted rows are left out even if they have not been removed yet, so all members agree.
 *
 * @param changes newest first
 * @param next the revision at which the next page begins; 0 after the last page
 */
public record KeyHistory(List<SizedPair> changes, long next) {
  /**
   * Reads the changes up to {@code revision}, which is 0 or less for the newest. Throws as {@link
   * RangeReader#check} does.
   */
  public static KeyHistory read(
      StoreView view, Bytes key, long revision, boolean withValues, PageLimits limits) {
    RangeReader.check(view, revision);
    long at = revision > 0 ? revision : view.revision();
    List<SizedPair> changes = new ArrayList<>();
    long bytes = 0;
    long work = 0;
    RevisionRow row = upTo(view, view.newest(key), at);
    while (row != null) {
      int valueBytes = row.kv().value().size();
      bytes += key.size() + (withValues ? (long) valueBytes : 0);
      if (work >= limits.work() || !limits.admit(changes.size() + 1, bytes)) {
        // Not the revision of the row, which may precede the compaction.
        return new KeyHistory(changes, at);
      }
      work += PageLimits.workOf(key.size() + (long) valueBytes);
      changes.add(new SizedPair(withValues ? row.kv() : row.kv().withoutValue(), valueBytes));
      at = row.main() - 1;
      row = at < view.compacted() ? null : upTo(view, row, at);
    }
    return new KeyHistory(changes, 0);
  }

  private static @Nullable RevisionRow upTo(StoreView view, @Nullable RevisionRow newer, long at) {
    RevisionRow row = newer == null ? null : view.newestUpTo(newer, at);
    return row != null && row.isTombstone() && row.main() < view.compacted() ? null : row;
  }
}
