package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Collects prefixes that cover all evicted versions, each with the last revision that retired one.
 * Beyond a bound, the most crowded directory gets a shorter prefix. For one thread.
 */
public final class Evictions {
  static final int PREFIXES_MAX = 128;
  private static final int PREFIX_BYTES_MAX = 192;

  /** So many names with a common beginning are joined without their siblings. */
  private static final int SIMILAR_NAMES_MIN = 4;

  /**
   * The last revisions that retired an evicted version.
   *
   * @param deletion the last that deleted a key, which is then missing without a trace; 0 for none
   */
  public record Last(long revision, long deletion) {
    /** That of one version. */
    public static Last of(long revision, boolean wasDeleted) {
      return new Last(revision, wasDeleted ? revision : 0);
    }

    private Last max(Last other) {
      return new Last(Math.max(revision, other.revision), Math.max(deletion, other.deletion));
    }
  }

  /** No prefix begins with another one. */
  private final TreeMap<Bytes, Last> revisions = new TreeMap<>();

  /** Adds a key or a prefix. */
  public void add(Bytes key, Last revision) {
    Bytes before = revisions.floorKey(key);
    if (before != null && key.startsWith(before)) {
      revisions.merge(before, revision, Last::max);
      return;
    }
    Bytes prefix = truncate(key);
    Bytes end = KeyRange.prefix(prefix).to();
    Map<Bytes, Last> covered =
        end == null ? revisions.tailMap(prefix) : revisions.subMap(prefix, end);
    Last last = covered.values().stream().reduce(revision, Last::max);
    covered.clear();
    revisions.put(prefix, last);
    if (revisions.size() > PREFIXES_MAX) {
      add(mostCrowded(List.copyOf(revisions.keySet())), new Last(0, 0));
    }
  }

  /** A view of the result, in key order. */
  public Map<Bytes, Last> byPrefix() {
    return Collections.unmodifiableMap(revisions);
  }

  private static Bytes mostCrowded(List<Bytes> sorted) {
    Bytes first = sorted.get(0);
    int common = Arrays.mismatch(first.unsafeArray(), sorted.get(sorted.size() - 1).unsafeArray());
    Comparator<List<Bytes>> bySize = Comparator.comparingInt(List::size);
    List<Bytes> child =
        Collections.max(group(sorted, it -> it, it -> levelEnd(it, common)), bySize);
    if (child.size() > 1) {
      return mostCrowded(child);
    }
    List<Bytes> similar = Collections.max(group(sorted, it -> it, it -> common + 1), bySize);
    boolean isDirectory = common == 0 || first.at(common - 1) == '/';
    return isDirectory && similar.size() >= SIMILAR_NAMES_MIN
        ? mostCrowded(similar)
        : first.slice(0, common);
  }

  /** Groups {@code items} by their keys up to {@code end}, which may exceed a key. */
  static <T> Collection<List<T>> group(
      List<T> items, Function<T, Bytes> keyOf, Function<Bytes, Integer> end) {
    Map<Bytes, List<T>> groups = new TreeMap<>();
    for (T item : items) {
      Bytes key = keyOf.apply(item);
      Bytes name = key.slice(0, Math.min(key.size(), end.apply(key)));
      groups.computeIfAbsent(name, any -> new ArrayList<>()).add(item);
    }
    return groups.values();
  }

  /** The index after the first slash from {@code from} on; above the key's size without one. */
  public static int levelEnd(Bytes key, int from) {
    int at = from;
    while (at < key.size() && key.at(at) != '/') {
      at++;
    }
    return at + 1;
  }

  /** As much of a key as shares and evictions tell apart. */
  static Bytes truncate(Bytes key) {
    return key.size() > PREFIX_BYTES_MAX ? key.slice(0, PREFIX_BYTES_MAX) : key;
  }
}
