package io.quorate.client;

import io.quorate.base.Bytes;

/**
 * Reads keys. Source: {@code etcdserverpb.RangeRequest}.
 *
 * @param keys the keys to read
 * @param limit the maximum number of keys; 0 for all
 * @param revision the revision to read at; 0 for the latest one
 * @param order the sort order
 * @param parts the parts of each key to return
 * @param isSerializable whether the member may respond from its local data, which may be stale;
 *     otherwise the read is linearizable
 * @param bounds the revisions that returned keys must have
 */
public record Range(
    Interval keys,
    long limit,
    long revision,
    Order order,
    Parts parts,
    boolean isSerializable,
    Bounds bounds)
    implements Op {

  /** The parts of each key to return. */
  public enum Parts {
    ALL,
    KEYS,
    COUNT
  }

  /** The field to sort by. */
  public enum SortBy {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /** A sort order. */
  public record Order(SortBy by, boolean isDescending) {
    /** Ascending by key, the order of the store. */
    public static final Order KEY = new Order(SortBy.KEY, false);
  }

  /** Limits on revisions, both inclusive; 0 for none. */
  public record Bounds(long modMin, long modMax, long createMin, long createMax) {
    /** No limits. */
    public static final Bounds NONE = new Bounds(0, 0, 0, 0);

    private Bounds and(Bounds other) {
      return new Bounds(
          Math.max(modMin, other.modMin),
          lower(modMax, other.modMax),
          Math.max(createMin, other.createMin),
          lower(createMax, other.createMax));
    }

    private static long lower(long max, long otherMax) {
      return max == 0 || (otherMax != 0 && otherMax < max) ? otherMax : max;
    }
  }

  /** Reads {@code keys}; linearizable. */
  public static Range of(Interval keys) {
    return new Range(keys, 0, 0, Order.KEY, Parts.ALL, false, Bounds.NONE);
  }

  /** Reads one key; linearizable. */
  public static Range of(Bytes key) {
    return of(Interval.of(key));
  }

  /** Reads one key, in UTF-8; linearizable. */
  public static Range of(String key) {
    return of(Interval.of(key));
  }

  /** Reads all keys with a prefix; linearizable. */
  public static Range prefix(String prefix) {
    return of(Interval.prefix(prefix));
  }

  /** Returns a copy for other keys. */
  Range over(Interval others) {
    return new Range(others, limit, revision, order, parts, isSerializable, bounds);
  }

  /** Returns a copy that reads at most {@code keysMax} keys. */
  public Range limit(long keysMax) {
    return new Range(keys, keysMax, revision, order, parts, isSerializable, bounds);
  }

  /** Returns a copy that reads at revision {@code past}. */
  public Range at(long past) {
    return new Range(keys, limit, past, order, parts, isSerializable, bounds);
  }

  /** Returns a copy with another sort order. */
  public Range sorted(SortBy by, boolean isDescending) {
    return new Range(
        keys, limit, revision, new Order(by, isDescending), parts, isSerializable, bounds);
  }

  /** Returns a copy that returns only some parts of each key. */
  public Range only(Parts wanted) {
    return new Range(keys, limit, revision, order, wanted, isSerializable, bounds);
  }

  /** Returns a copy that any member may serve from its local data. */
  public Range serializable() {
    return new Range(keys, limit, revision, order, parts, true, bounds);
  }

  /** Returns a copy that returns only keys whose revisions are also within {@code wanted}. */
  public Range within(Bounds wanted) {
    return new Range(keys, limit, revision, order, parts, isSerializable, bounds.and(wanted));
  }

  @Override
  public boolean isRead() {
    return true;
  }
}
