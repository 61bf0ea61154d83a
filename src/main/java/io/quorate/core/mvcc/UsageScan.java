package io.quorate.core.mvcc;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.base.KubernetesKeys;
import io.quorate.core.mvcc.SpaceUsage.Group;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the space under a prefix in slices, each in a view of its own. It counts each key as its
 * slice finds it, so it needs no hold: the store may be written, compacted or replaced meanwhile.
 *
 * <p>The keys come in order, so a group is complete when a key lacks its prefix. Only the groups
 * above the current key are open, and the largest groups are exact, however many there are. One
 * thread at a time.
 */
public final class UsageScan {
  private final SpaceUsage.Query query;
  private final BytePattern separator;
  private final long sliceWork;
  private final Ranking<Group> groups;
  private final Ranking<SizedPair> largest;
  // Innermost first; at most one for each level.
  private final ArrayDeque<Group> open = new ArrayDeque<>();
  private Group total;
  private long revision;
  private long work;
  private Bytes key = Bytes.EMPTY;
  // The next row in the history of that key, which may be longer than a slice.
  private @Nullable Revision older;

  /**
   * @param limits the size of each list in the result, and the work of one slice
   */
  public UsageScan(SpaceUsage.Query query, PageLimits limits) {
    this.query = query;
    this.separator = new BytePattern(query.separator(), false);
    this.sliceWork = limits.work();
    this.groups = new Ranking<>(limits, Group::bytes, Group::prefix);
    this.largest = new Ranking<>(limits, SizedPair::valueBytes, pair -> pair.kv().key());
    this.total = new Group(query.prefix(), 0, 0, 0);
  }

  /** Reads the next slice; returns whether the scan is complete. */
  public boolean proceed(StoreView view) {
    KeyRange rest = KeyRange.prefix(query.prefix());
    if (key.isEmpty()) {
      revision = view.revision();
    } else {
      rest = rest.above(key);
    }
    try (StoreView.Scan scan = view.scan(rest, view.revision(), false)) {
      for (work = 0; work < sliceWork; ) {
        if (older != null) {
          addHistory(view, older);
          continue;
        }
        RevisionRow newest = scan.nextNewest();
        if (newest == null) {
          return true;
        }
        addKey(view, newest);
      }
    }
    return false;
  }

  /** The result, once the scan is complete. */
  public SpaceUsage finish() {
    while (!open.isEmpty()) {
      close(open.pop());
    }
    return new SpaceUsage(revision, total, groups.toList(), largest.toList());
  }

  private void addKey(StoreView view, RevisionRow newest) {
    key = newest.key();
    work += PageLimits.workOf(key.size());
    RevisionRow row = view.newestUpTo(newest, view.revision());
    if (row == null) {
      return;
    }
    openGroup();
    boolean hasAllHistory = query.roots().isEmpty();
    if (row.isTombstone()) {
      if (hasAllHistory) {
        older = row.revision();
      } else {
        addDeleted(view, row.previous());
      }
      return;
    }
    SizedPair pair = view.sized(row);
    work += pair.valueBytes();
    open.push(open.pop().plus(1, key.size() + (long) pair.valueBytes(), 0));
    largest.offer(pair);
    older = hasAllHistory ? kept(view, row.revision(), row.previous()) : null;
  }

  private void addDeleted(StoreView view, @Nullable Revision lastValue) {
    RowSize size = lastValue == null ? null : view.sizeOf(lastValue);
    if (size != null) {
      work += size.valueBytes();
      open.push(open.pop().plus(0, 0, key.size() + (long) size.valueBytes()));
    }
  }

  private void addHistory(StoreView view, Revision at) {
    work += PageLimits.workOf(0);
    RowSize size = view.sizeOf(at);
    if (size == null || (size.isTombstone() && at.main() < view.compacted())) {
      older = null;
      return;
    }
    open.push(open.pop().plus(0, 0, key.size() + (long) size.valueBytes()));
    older = kept(view, at, size.previous());
  }

  /**
   * The row that the row {@code at} supersedes, unless it is compacted. The link is not verified,
   * so it must at least lead backwards.
   */
  private static @Nullable Revision kept(StoreView view, Revision at, @Nullable Revision previous) {
    return previous != null && previous.isBefore(at) && at.main() > view.compacted()
        ? previous
        : null;
  }

  /** Makes the group of the current key the innermost one. */
  private void openGroup() {
    while (!open.isEmpty() && !key.startsWith(open.element().prefix())) {
      close(open.pop());
    }
    int bytes = groupBytes();
    if (open.isEmpty() || open.element().prefix().size() != bytes) {
      open.push(new Group(key.slice(0, bytes), 0, 0, 0));
    }
  }

  /** The length of the prefix that names the group of the current key. */
  private int groupBytes() {
    for (Bytes root : query.roots()) {
      int end = key.startsWith(root) ? separator.endIn(key, root.size()) : BytePattern.ABSENT;
      if (end != BytePattern.ABSENT) {
        String first = key.slice(root.size(), end - 1).utf8();
        return levelsEnd(root.size(), KubernetesKeys.resourceParts(first));
      }
    }
    return levelsEnd(query.prefix().size(), query.depth());
  }

  private int levelsEnd(int from, int levels) {
    int bytes = from;
    int leading = key.startsWith(query.separator()) ? query.separator().size() : 0;
    for (int level = 0; level < levels; level++) {
      int end = separator.endIn(key, Math.max(bytes, leading));
      if (end == BytePattern.ABSENT) {
        break;
      }
      bytes = end;
    }
    return bytes;
  }

  private void close(Group group) {
    if (group.bytes() > 0) {
      total = total.plus(group.keys(), group.liveBytes(), group.historyBytes());
      groups.offer(group);
    }
  }
}
