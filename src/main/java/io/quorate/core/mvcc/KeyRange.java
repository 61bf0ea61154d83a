package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code from}, inclusive, to {@code to}, exclusive; without {@code to} all keys from
 * {@code from} on. A range whose {@code to} is not above {@code from} is empty, and valid.
 *
 * @param from the first key of the range
 * @param to the first key above the range, or null for none; an empty one stands for the single key
 */
public record KeyRange(Bytes from, @Nullable Bytes to) {
  private static final Bytes ZERO = Bytes.wrap(new byte[] {0});

  /**
   * Stands for the end of a single key, as in etcd's API. The end itself is as long as the key, and
   * a million watches keep their ranges.
   */
  private static final Bytes SINGLE = Bytes.EMPTY;

  /** A range from {@code from} to {@code to}. */
  public KeyRange {
    if (to != null
        && to.size() == from.size() + 1
        && to.at(from.size()) == 0
        && to.startsWith(from)) {
      to = SINGLE;
    }
  }

  /**
   * The range of a request of etcd's API: an empty {@code rangeEnd} stands for the single key, and
   * a single zero byte for all keys from {@code key} on.
   */
  public static KeyRange ofRequest(Bytes key, Bytes rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return single(key);
    }
    return new KeyRange(key, rangeEnd.equals(ZERO) ? null : rangeEnd);
  }

  /** The range that holds just {@code key}. */
  public static KeyRange single(Bytes key) {
    return new KeyRange(key, SINGLE);
  }

  /** The keys that begin with {@code prefix}, in the form in which etcd's clients request them. */
  public static KeyRange prefix(Bytes prefix) {
    int size = prefix.size();
    while (size > 0 && prefix.at(size - 1) == (byte) 0xff) {
      size--;
    }
    if (size == 0) {
      return new KeyRange(prefix.isEmpty() ? ZERO : prefix, null);
    }
    byte[] end = prefix.slice(0, size).toArray();
    end[size - 1]++;
    return new KeyRange(prefix, Bytes.wrap(end));
  }

  /** The first key above the range, or null for none. */
  @Override
  public @Nullable Bytes to() {
    return isSingle() ? successor(from) : to;
  }

  /** Whether the range is one that {@link #single} returns. */
  public boolean isSingle() {
    return SINGLE.equals(to);
  }

  /** The lowest key above {@code key}. */
  public static Bytes successor(Bytes key) {
    return key.concat(ZERO);
  }

  /** The keys of this range that are above {@code key}. */
  public KeyRange above(Bytes key) {
    return new KeyRange(successor(key), to());
  }

  /** Whether {@code key} lies in the range. */
  public boolean contains(Bytes key) {
    return isSingle()
        ? key.equals(from)
        : key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0);
  }
}
