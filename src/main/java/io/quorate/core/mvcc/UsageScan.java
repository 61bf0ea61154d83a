package io.quorate.core.mvcc;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.base.KubernetesKeys;
import io.quorate.core.mvcc.SpaceUsage.Group;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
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
  /** An estimate reads so many values of a group, and as many again whenever it has tripled. */
  private static final int EXACT_VALUES = 2048;

  /**
   * The sizes of a group's values. Each takes a read of the disk, so a large group has ever fewer
   * of them read, at random, and each stands for the following ones.
   */
  private final class Sample {
    private final RandomGenerator random = new SplittableRandom(0);
    private Bytes group = Bytes.EMPTY;
    private long values;
    private @Nullable RowSize size;

    /** The size of the current key with its value {@code at}; 0 if the store lacks that. */
    long estimate(StoreView view, Bytes groupOfKey, @Nullable Revision at) {
      if (!group.equals(groupOfKey)) {
        group = groupOfKey;
        values = 0;
      }
      if (random.nextLong(++values) < EXACT_VALUES) {
        size = at == null ? null : view.sizeOf(at);
        work += size == null ? 0 : size.valueBytes();
      }
      return size == null ? 0 : key.size() + (long) size.valueBytes();
    }
  }

  private final SpaceUsage.Query query;
  private final BytePattern separator;
  private final long sliceWork;
  private final Ranking<Group> groups;
  private final Ranking<SizedPair> largest;
  // Innermost first; at most one for each level.
  private final ArrayDeque<Group> open = new ArrayDeque<>();
  private final Sample live = new Sample();
  private final Sample deleted = new Sample();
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
    if (!query.roots().isEmpty()) {
      addEstimate(view, row);
    } else if (row.isTombstone()) {
      older = row.revision();
    } else {
      SizedPair pair = view.sized(row);
      work += pair.valueBytes();
      open.push(open.pop().plus(1, key.size() + (long) pair.valueBytes(), 0));
      largest.offer(pair);
      older = kept(view, row.revision(), row.previous());
    }
  }

  private void addEstimate(StoreView view, RevisionRow row) {
    Group group = open.pop();
    open.push(
        row.isTombstone()
            ? group.plus(0, 0, deleted.estimate(view, group.prefix(), row.previous()))
            : group.plus(1, live.estimate(view, group.prefix(), row.revision()), 0));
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
