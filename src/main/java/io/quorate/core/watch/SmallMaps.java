package io.quorate.core.watch;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Updates of maps that have a table only from the second entry on. Most ranges have one watch, and
 * the empty tables of a million would take more memory than everything else.
 */
final class SmallMaps {
  private SmallMaps() {}

  /** Returns {@code map} with one more entry, in place of {@code map}. */
  static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
    if (map.isEmpty()) {
      return Map.of(key, value);
    }
    Map<K, V> large = map.size() == 1 ? new LinkedHashMap<>(map) : map;
    large.put(key, value);
    return large;
  }

  /** Returns {@code map} without {@code key}, which it has, in place of {@code map}. */
  static <K, V> Map<K, V> without(Map<K, V> map, K key) {
    if (map.size() == 1) {
      return Map.of();
    }
    map.remove(key);
    return map;
  }
}
