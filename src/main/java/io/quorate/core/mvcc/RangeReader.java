package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes ranges. The result is that of etcd's steps: read, filter by the revision bounds, sort,
 * cut at the limit. But only the pairs of the result are held in memory.
 */
public final class RangeReader {
  private RangeReader() {}

  /**
   * Refuses a compacted or future revision.
   *
   * @throws io.quorate.base.EtcdException {@code COMPACTED} or {@code FUTURE_REV}
   */
  public static void check(StoreView view, long revision) {
    check(revision, view.compacted(), view.revision());
  }

  /** The same for a store with the revisions from {@code compacted} to {@code newest}. */
  public static void check(long revision, long compacted, long newest) {
    if (revision > newest) {
      throw EtcdError.FUTURE_REV.exception();
    }
    if (revision > 0 && revision < compacted) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  /** The result of {@code range} on {@code view}; throws as {@link #check} does. */
  public static KvOpResult.Range execute(StoreView view, KvOp.Range range) {
    return execute(view, range, PairMeter.UNLIMITED);
  }

  /** {@link #execute(StoreView, KvOp.Range)} with a meter of the pairs that are held in memory. */
  public static KvOpResult.Range execute(StoreView view, KvOp.Range range, PairMeter meter) {
    check(view, range.revision());
    return read(view, range, view.revision(), meter);
  }

  /**
   * The result of {@code range}, with {@code header} as the newest revision. Within a transaction
   * that has written that is one above the revision of the view.
   */
  static KvOpResult.Range read(StoreView view, KvOp.Range range, long header, PairMeter meter) {
    long at = range.revision() > 0 ? range.revision() : header;
    if (range.keys().isSingle()) {
      KvOpResult.Range one = readSingle(view, range, at, header);
      one.kvs().forEach(kv -> meter.add(kv.heapBytes()));
      return one;
    }
    if (range.countOnly()) {
      try (StoreView.Scan scan = view.scan(range.keys(), at, false)) {
        return new KvOpResult.Range(header, List.of(), false, scan.countRest());
      }
    }
    if (!range.isByKey()) {
      return readSorted(view, range, at, header, meter);
    }
    List<MvccKeyValue> kvs = new ArrayList<>();
    Visitor collect =
        kv -> {
          meter.add(kv.heapBytes());
          return kvs.add(kv);
        };
    ScanEnd end =
        scan(view, range, at, range.limit() > 0 ? range.limit() : Long.MAX_VALUE, true, collect);
    return new KvOpResult.Range(header, kvs, end.more(), kvs.size() + end.unvisited());
  }

  /**
   * A part of a range in key order.
   *
   * @param revision the newest revision when it was read
   * @param kvs the pairs
   * @param nextKey the first key that follows in the range, or null
   * @param restCount how many follow if this part completes the pairs asked for, and these were to
   *     be counted; else 0
   */
  public record Chunk(
      long revision, List<MvccKeyValue> kvs, @Nullable Bytes nextKey, long restCount) {
    /** Whether pairs follow in the range. */
    public boolean more() {
      return nextKey != null;
    }
  }

  /**
   * Reads the first {@code limit} pairs of {@code range}, by key, or fewer once they take {@code
   * bytesMax} of the heap; {@code wanted} is how many are still to be read in total. The range has
   * no bounds. If it has a sort target but no order, each chunk is sorted by itself.
   *
   * @param countsRest whether to count the pairs after the last one that is wanted
   */
  public static Chunk chunk(
      StoreView view,
      KvOp.Range range,
      long limit,
      long wanted,
      long bytesMax,
      boolean countsRest) {
    check(view, range.revision());
    long at = range.revision() > 0 ? range.revision() : view.revision();
    try (StoreView.Scan scan = view.scan(range.keys(), at, needsValues(range))) {
      List<MvccKeyValue> kvs = new ArrayList<>();
      boolean more = scan.next();
      for (long bytes = 0; more && kvs.size() < limit && bytes < bytesMax; more = scan.next()) {
        kvs.add(scan.row().kv());
        bytes += scan.row().kv().heapBytes();
      }
      int size = kvs.size();
      Bytes nextKey = more ? scan.row().key() : null;
      long rest = 0;
      if (more && size == wanted) {
        // It takes part in the sort, as in a range that is not streamed.
        kvs.add(scan.row().kv());
        rest = countsRest ? 1 + scan.countRest() : 0;
      }
      if (!range.isByKey()) {
        kvs.replaceAll(kv -> TopRows.sortable(kv, range.sort()));
        kvs.sort(TopRows.order(range.sort()));
      }
      kvs.replaceAll(kv -> project(kv, range));
      return new Chunk(view.revision(), kvs.subList(0, size), nextKey, rest);
    }
  }

  /** Takes the pairs of a range one by one; may throw to end the read. */
  public interface Visitor {
    /** Takes a pair, as the response shows it; false ends the scan before the next one. */
    boolean visit(MvccKeyValue kv);

    /** Whether the size of the next value is enough; then the scan calls {@link #visitSized}. */
    default boolean needsOnlySize() {
      return false;
    }

    /** Like {@link #visit}, for a pair whose value may be unread and its size unverified. */
    default boolean visitSized(SizedPair pair) {
      return visit(pair.kv());
    }
  }

  /**
   * How a scan ended.
   *
   * @param interrupted whether the visitor ended it before all pairs asked for were visited
   * @param more whether the limit has cut pairs off
   * @param unvisited how many pairs lay outside the bounds, or followed those asked for if these
   *     were to be counted
   */
  public record ScanEnd(boolean interrupted, boolean more, long unvisited) {}

  /**
   * Passes the pairs of {@code range} as of revision {@code at} to {@code visitor}. The range is
   * sorted by key; its own revision and limit are ignored. A compacted revision is not refused, so
   * that a scan can continue while a hold keeps its rows.
   *
   * @param pairsMax the most pairs to visit
   * @param countsRest whether to count the pairs after these
   */
  public static ScanEnd scan(
      StoreView view,
      KvOp.Range range,
      long at,
      long pairsMax,
      boolean countsRest,
      Visitor visitor) {
    try (StoreView.Scan scan =
        view.scan(range.keys(), at, needsValues(range), range.bounds(), range.scansBackwards())) {
      long visited = 0;
      long unvisited = 0;
      while (true) {
        SizedPair sized = null;
        boolean found;
        if (!range.keysOnly() && visitor.needsOnlySize()) {
          sized = scan.nextSized();
          found = sized != null;
        } else {
          found = scan.next();
        }
        if (!found) {
          return new ScanEnd(false, false, unvisited);
        }
        MvccKeyValue kv = sized != null ? sized.kv() : scan.row().kv();
        if (!range.bounds().admit(kv)) {
          unvisited++;
        } else if (visited++ == pairsMax) {
          return new ScanEnd(false, true, unvisited + (countsRest ? 1 + scan.countRest() : 0));
        } else if (!(sized != null ? visitor.visitSized(sized) : visitor.visit(project(kv, range)))
            && visited < pairsMax) {
          return new ScanEnd(true, false, unvisited);
        }
      }
    }
  }

  private static boolean needsValues(KvOp.Range range) {
    return !range.keysOnly() || range.sort().target() == KvOp.SortTarget.VALUE;
  }

  private static KvOpResult.Range readSingle(
      StoreView view, KvOp.Range range, long at, long header) {
    Bytes key = range.keys().from();
    RevisionRow row =
        range.countOnly() || range.keysOnly() ? view.getWithoutValue(key, at) : view.get(key, at);
    if (row == null) {
      return new KvOpResult.Range(header, List.of(), false, 0);
    }
    if (range.countOnly() || !range.bounds().admit(row.kv())) {
      return new KvOpResult.Range(header, List.of(), false, 1);
    }
    return new KvOpResult.Range(header, List.of(project(row.kv(), range)), false, 1);
  }

  /** Reads a range that is not sorted by key. */
  private static KvOpResult.Range readSorted(
      StoreView view, KvOp.Range range, long at, long header, PairMeter meter) {
    // With a limit, only the values of the result are read, unless they decide the order.
    boolean readsValuesLast =
        range.limit() > 0 && !range.keysOnly() && range.sort().target() != KvOp.SortTarget.VALUE;
    boolean withValues = needsValues(range) && !readsValuesLast;
    long readMax = range.endsAtLimit() ? range.limit() : Long.MAX_VALUE;
    TopRows best = new TopRows(range, meter);
    long count = 0;
    try (StoreView.Scan scan = view.scan(range.keys(), at, withValues, range.bounds(), false)) {
      // One pair above the limit is read: it takes part in a sort that comes after the cut.
      while (count <= readMax && scan.next()) {
        count++;
        if (range.bounds().admit(scan.row().kv())) {
          best.offer(withValues ? scan.row() : scan.row().withoutValue());
        }
      }
      count += scan.countRest();
    }
    List<MvccKeyValue> kvs = new ArrayList<>();
    for (RevisionRow row : best.inOrder()) {
      MvccKeyValue kv = readsValuesLast ? view.withValue(row) : project(row.kv(), range);
      meter.add(kv.heapBytes() - row.kv().heapBytes());
      kvs.add(kv);
    }
    return new KvOpResult.Range(header, kvs, best.isCut(), count);
  }

  /** The pair as the response shows it. */
  private static MvccKeyValue project(MvccKeyValue kv, KvOp.Range range) {
    // Clients recognize their locks by the lease, so it stays, unlike in etcd 3.7.
    return range.keysOnly() ? kv.withoutValue() : kv;
  }
}
