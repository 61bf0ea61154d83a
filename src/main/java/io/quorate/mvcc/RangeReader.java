package io.quorate.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes ranges in etcd's order: read, filter by the revision bounds, sort, cut at the limit. The
 * limit may end the read early only when there are no bounds and the order is that of the keys.
 */
public final class RangeReader {
  private RangeReader() {}

  /** Counts the pairs that a range holds in memory; may throw to refuse the range. */
  public interface Meter {
    /** Adds a pair. */
    void add(MvccKeyValue kv);
  }

  private static final Meter UNMETERED = kv -> {};

  /**
   * Refuses a compacted or future revision.
   *
   * @throws io.quorate.base.EtcdException {@code COMPACTED} or {@code FUTURE_REV}
   */
  public static void check(StoreView view, long revision) {
    if (revision > view.revision()) {
      throw EtcdError.FUTURE_REV.exception();
    }
    if (revision > 0 && revision < view.compacted()) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  /** The result of {@code range} on {@code view}; throws as {@link #check} does. */
  public static KvOpResult.Range execute(StoreView view, KvOp.Range range) {
    return execute(view, range, UNMETERED);
  }

  /** {@link #execute(StoreView, KvOp.Range)} with a meter of the pairs that are held in memory. */
  public static KvOpResult.Range execute(StoreView view, KvOp.Range range, Meter meter) {
    check(view, range.revision());
    return read(view, range, view.revision(), meter);
  }

  /**
   * The result of {@code range}, with {@code header} as the newest revision. Within a transaction
   * that has written that is one above the revision of the view.
   */
  static KvOpResult.Range read(StoreView view, KvOp.Range range, long header) {
    return read(view, range, header, UNMETERED);
  }

  private static KvOpResult.Range read(StoreView view, KvOp.Range range, long header, Meter meter) {
    long at = range.revision() > 0 ? range.revision() : header;
    if (range.keys().isSingle()) {
      KvOpResult.Range one = readSingle(view, range, at, header);
      one.kvs().forEach(meter::add);
      return one;
    }
    try (StoreView.Scan scan = view.scan(range.keys(), at, needsValues(range))) {
      if (range.countOnly()) {
        return new KvOpResult.Range(header, List.of(), false, scan.countRest());
      }
      return readMany(scan, range, header, meter);
    }
  }

  /**
   * A part of a range in key order.
   *
   * @param revision the newest revision when it was read
   * @param kvs the pairs
   * @param nextKey the first key that follows in the range, or null
   * @param restCount how many follow if this part completes the pairs asked for; else 0
   */
  public record Chunk(
      long revision, List<MvccKeyValue> kvs, @Nullable Bytes nextKey, long restCount) {
    /** Whether pairs follow in the range. */
    public boolean more() {
      return nextKey != null;
    }
  }

  /**
   * Reads the first {@code limit} pairs of {@code range}, by key; {@code wanted} is how many are
   * still to be read in total. The range has no bounds. If it has a sort target but no order, each
   * chunk is sorted by itself.
   */
  public static Chunk chunk(StoreView view, KvOp.Range range, long limit, long wanted) {
    check(view, range.revision());
    long at = range.revision() > 0 ? range.revision() : view.revision();
    try (StoreView.Scan scan = view.scan(range.keys(), at, needsValues(range))) {
      List<MvccKeyValue> kvs = new ArrayList<>();
      while (kvs.size() < limit && scan.next()) {
        kvs.add(scan.row().kv());
      }
      if (kvs.size() < limit || !scan.next()) {
        return new Chunk(view.revision(), arrange(kvs, range, limit), null, 0);
      }
      Bytes nextKey = scan.row().key();
      long rest = 0;
      if (limit == wanted) {
        // It takes part in the sort, as in a range that is not streamed.
        kvs.add(scan.row().kv());
        rest = 1 + scan.countRest();
      }
      return new Chunk(view.revision(), arrange(kvs, range, limit), nextKey, rest);
    }
  }

  /** Takes the pairs of a range one by one; may throw to end the read. */
  public interface Visitor {
    /** Takes a pair, as the response shows it; false ends the scan before the next one. */
    boolean visit(MvccKeyValue kv);
  }

  /**
   * Where a scan ended.
   *
   * @param nextKey the key to continue from, or null when all pairs asked for were visited
   * @param restCount how many pairs of the range follow those asked for, if they were to be counted
   */
  public record ScanPosition(@Nullable Bytes nextKey, long restCount) {}

  /**
   * Passes the pairs of {@code range} as of revision {@code at} to {@code visitor}. The range is in
   * key order and has no bounds; its own revision and limit are ignored. A compacted revision is
   * not refused, so that a scan can continue while a hold keeps its rows.
   *
   * @param pairsMax the most pairs to visit
   * @param countsRest whether to count the pairs after these
   */
  public static ScanPosition scan(
      StoreView view,
      KvOp.Range range,
      long at,
      long pairsMax,
      boolean countsRest,
      Visitor visitor) {
    try (StoreView.Scan scan = view.scan(range.keys(), at, needsValues(range))) {
      boolean wantsMore = true;
      for (long seen = 0; seen < pairsMax; seen++) {
        if (!scan.next()) {
          return new ScanPosition(null, 0);
        }
        if (!wantsMore) {
          return new ScanPosition(scan.row().key(), 0);
        }
        wantsMore = visitor.visit(project(scan.row().kv(), range));
      }
      return new ScanPosition(null, countsRest ? scan.countRest() : 0);
    }
  }

  private static boolean needsValues(KvOp.Range range) {
    return !range.countOnly()
        && (!range.keysOnly() || range.sort().target() == KvOp.SortTarget.VALUE);
  }

  private static KvOpResult.Range readSingle(
      StoreView view, KvOp.Range range, long at, long header) {
    RevisionRow row = view.get(range.keys().from(), at);
    if (row == null) {
      return new KvOpResult.Range(header, List.of(), false, 0);
    }
    if (range.countOnly() || !range.bounds().admit(row.kv())) {
      return new KvOpResult.Range(header, List.of(), false, 1);
    }
    return new KvOpResult.Range(header, List.of(project(row.kv(), range)), false, 1);
  }

  private static KvOpResult.Range readMany(
      StoreView.Scan scan, KvOp.Range range, long header, Meter meter) {
    long readMax = range.endsAtLimit() ? range.limit() : Long.MAX_VALUE;
    List<MvccKeyValue> kvs = new ArrayList<>();
    long count = 0;
    // One pair above the limit is read: it takes part in a sort that comes after the cut.
    while (count <= readMax && scan.next()) {
      count++;
      if (range.bounds().admit(scan.row().kv())) {
        MvccKeyValue kv = scan.row().kv();
        meter.add(kv);
        kvs.add(kv);
      }
    }
    if (count > readMax) {
      count += scan.countRest();
    }
    List<MvccKeyValue> arranged = arrange(kvs, range, range.limit());
    return new KvOpResult.Range(header, arranged, arranged.size() < kvs.size(), count);
  }

  /**
   * Sorts {@code kvs}, which are in key order, as {@code range} asks, and cuts them at {@code
   * limit}. Then it drops values that are not asked for, since they may decide the order.
   */
  private static List<MvccKeyValue> arrange(List<MvccKeyValue> kvs, KvOp.Range range, long limit) {
    if (!range.inKeyOrder()) {
      kvs.sort(order(range));
    }
    List<MvccKeyValue> cut = limit > 0 && kvs.size() > limit ? kvs.subList(0, (int) limit) : kvs;
    if (range.keysOnly()) {
      cut.replaceAll(kv -> project(kv, range));
    }
    return cut;
  }

  /** The pair as the response shows it. */
  private static MvccKeyValue project(MvccKeyValue kv, KvOp.Range range) {
    // Clients recognize their locks by the lease, so it stays, unlike in etcd 3.7.
    return range.keysOnly() ? kv.withoutValue() : kv;
  }

  private static Comparator<MvccKeyValue> order(KvOp.Range range) {
    Comparator<MvccKeyValue> ascending =
        switch (range.sort().target()) {
          case KEY -> Comparator.comparing(MvccKeyValue::key);
          case VERSION -> Comparator.comparingLong(MvccKeyValue::version);
          case CREATE -> Comparator.comparingLong(MvccKeyValue::createRevision);
          case MOD -> Comparator.comparingLong(MvccKeyValue::modRevision);
          case VALUE -> Comparator.comparing(MvccKeyValue::value);
        };
    return range.sort().order() == KvOp.SortOrder.DESCEND ? ascending.reversed() : ascending;
  }
}
