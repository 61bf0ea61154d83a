package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Predicate;

/**
 * A priority sample of retired versions, which estimates the size of any subset in bounded memory.
 * It is exact up to {@link #ITEMS_MAX} versions. For one thread.
 */
public final class VersionSample {
  private static final int ITEMS_MAX = 8192;

  /**
   * A version, as in {@link Retired}.
   *
   * @param key {@linkplain Evictions#truncate truncated}
   * @param source the index of its file
   */
  public record Item(
      Bytes key,
      long created,
      long version,
      long until,
      int source,
      double bytes,
      double priority) {}

  private final PriorityQueue<Item> items =
      new PriorityQueue<>(Comparator.comparingDouble(Item::priority));
  private final Random random;
  private double resolution;
  private double total;

  /** An empty sample. */
  public VersionSample(long seed) {
    random = new Random(seed);
  }

  /** Offers a version that takes {@code bytes}. */
  public void add(MvccKeyValue kv, long until, int source, double bytes) {
    total += bytes;
    double priority = bytes / (1 - random.nextDouble());
    if (priority > resolution) {
      Bytes key = Evictions.truncate(kv.key());
      items.add(new Item(key, kv.createRevision(), kv.version(), until, source, bytes, priority));
      resolution = items.size() > ITEMS_MAX ? items.remove().priority() : 0;
    }
  }

  /** The exact size of all versions that were offered. */
  public double total() {
    return total;
  }

  /** How many bytes an item stands for at least. */
  double resolution() {
    return resolution;
  }

  /** The items that match {@code filter}. */
  public List<Item> items(Predicate<Item> filter) {
    return items.stream().filter(filter).toList();
  }

  /** The revision before which keys with at most {@code bytesMax} of versions were created. */
  public long createdBefore(double bytesMax) {
    double sum = 0;
    for (Item item : items.stream().sorted(Comparator.comparingLong(Item::created)).toList()) {
      sum += bytes(List.of(item));
      if (sum > bytesMax) {
        return item.created();
      }
    }
    return Long.MAX_VALUE;
  }

  /** The estimated size of the versions that {@code some} stand for. */
  public double bytes(List<Item> some) {
    double sum = 0;
    for (Item item : some) {
      sum += Math.max(item.bytes(), resolution);
    }
    return sum;
  }
}
