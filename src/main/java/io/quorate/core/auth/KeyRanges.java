package io.quorate.core.auth;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys, as ranges that neither overlap nor touch. Immutable.
 *
 * <p>Ranges are merged, as in etcd: whoever may read {@code [a, c)} and {@code [b, d)} may read
 * {@code [a, d)} with one request.
 */
final class KeyRanges {
  /** The keys from {@code from} up to {@code to}, exclusive; without {@code to} all from there. */
  private record Range(Bytes from, @Nullable Bytes to) {
    static Range of(Permission permission) {
      Bytes from = permission.key();
      Bytes end = permission.rangeEnd();
      if (end.isEmpty()) {
        return new Range(from, from.concat(Permission.OPEN_END));
      }
      return new Range(from, end.equals(Permission.OPEN_END) ? null : end);
    }

    boolean endsAbove(Bytes key) {
      return to == null || to.compareTo(key) > 0;
    }

    boolean reaches(@Nullable Bytes key) {
      return to == null || (key != null && to.compareTo(key) >= 0);
    }
  }

  private final TreeMap<Bytes, Range> byFrom = new TreeMap<>();

  /** The keys that {@code permissions} give access of {@code type} to. */
  KeyRanges(List<Permission> permissions, Permission.Type type) {
    List<Range> ranges = new ArrayList<>();
    for (Permission permission : permissions) {
      if (permission.type().includes(type)) {
        ranges.add(Range.of(permission));
      }
    }
    ranges.sort(Comparator.comparing(Range::from));
    for (Range range : ranges) {
      Map.Entry<Bytes, Range> before = byFrom.lastEntry();
      if (before == null || !before.getValue().reaches(range.from())) {
        byFrom.put(range.from(), range);
      } else if (!before.getValue().reaches(range.to())) {
        byFrom.put(before.getKey(), new Range(before.getKey(), range.to()));
      }
    }
  }

  /**
   * Whether all keys from {@code from} up to {@code to}, exclusive, are in the union of {@code
   * sets}. A range whose end is not above its begin has no keys; as in etcd, its begin must be in
   * the union nevertheless.
   */
  static boolean contain(List<KeyRanges> sets, Bytes from, @Nullable Bytes to) {
    // Each step passes the end of a range.
    Range range = rangeWith(sets, from);
    while (range != null && !range.reaches(to)) {
      range = rangeWith(sets, Objects.requireNonNull(range.to()));
    }
    return range != null;
  }

  /** A range of any set that contains {@code key}, or null. */
  private static @Nullable Range rangeWith(List<KeyRanges> sets, Bytes key) {
    for (KeyRanges set : sets) {
      Map.Entry<Bytes, Range> found = set.byFrom.floorEntry(key);
      if (found != null && found.getValue().endsAbove(key)) {
        return found.getValue();
      }
    }
    return null;
  }
}
