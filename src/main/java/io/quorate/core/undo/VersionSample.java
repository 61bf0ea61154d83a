package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A priority sample of retired versions, which estimates the size of any subset in bounded memory.
 * It is exact up to {@link #ITEMS_MAX} versions. For one thread.
 */
public final class VersionSample {
  private static final int ITEMS_MAX = 8192;

  /** How many deletions may exceed the default budget at a time. */
  private static final int DELETIONS_MAX = 4;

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
      boolean wasDeleted,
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
  public void add(MvccKeyValue kv, long until, boolean wasDeleted, int source, double bytes) {
    total += bytes;
    double priority = bytes / (1 - random.nextDouble());
    if (priority > resolution) {
      Bytes key = Evictions.truncate(kv.key());
      items.add(
          new Item(
              key, kv.createRevision(), kv.version(), until, wasDeleted, source, bytes, priority));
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

  /** The estimated size of the versions that {@code some} stand for. */
  public double bytes(List<Item> some) {
    double sum = 0;
    for (Item item : some) {
      sum += Math.max(item.bytes(), resolution);
    }
    return sum;
  }

  /** The last values of the deleted keys that existed at one of the {@code revisions}. */
  public record Deletions(List<Long> revisions) {
    /** No values. */
    public static final Deletions NONE = new Deletions(List.of());

    /** Whether {@code item} is such a value. */
    public boolean contains(Item item) {
      return item.wasDeleted() && existed(item.created(), item.until());
    }

    /** Whether {@code entry} is such a value. */
    public boolean contains(Retired entry) {
      return entry.wasDeleted() && existed(entry.kv().createRevision(), entry.until());
    }

    private boolean existed(long created, long until) {
      return revisions.stream().anyMatch(at -> created <= at && at < until);
    }
  }

  /**
   * The largest set of deleted keys that existed at the same time, and further ones above {@code
   * bytesMin}. However many keys come and go, such a set is no larger than the store was.
   */
  public Deletions largestDeletions(double bytesMin) {
    List<Long> revisions = new ArrayList<>();
    while (revisions.size() < DELETIONS_MAX) {
      Deletions found = new Deletions(revisions);
      Map<Long, Double> changes = new TreeMap<>();
      for (Item item : items(it -> it.wasDeleted() && !found.contains(it))) {
        changes.merge(item.created(), bytes(List.of(item)), Double::sum);
        changes.merge(item.until(), -bytes(List.of(item)), Double::sum);
      }
      double existing = 0;
      double peak = revisions.isEmpty() ? 0 : bytesMin;
      long at = 0;
      for (Map.Entry<Long, Double> change : changes.entrySet()) {
        at = existing > peak ? change.getKey() - 1 : at;
        peak = Math.max(peak, existing);
        existing += change.getValue();
      }
      if (at == 0) {
        break;
      }
      revisions.add(at);
    }
    return new Deletions(revisions);
  }
}
