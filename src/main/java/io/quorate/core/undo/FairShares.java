package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.undo.VersionSample.Item;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Decides which versions to evict so that the rest fits a budget. Immutable.
 *
 * <p>A directory divides its share max-min fairly among its large subdirectories and its hot keys.
 * All its other children form a pool, which may claim half. A pool above its share loses its oldest
 * versions, but only under the names that fill it: thousands of {@code ci-123} do not displace
 * {@code prod}.
 */
public final class FairShares {
  /** A child is large from this part of the budget on, which bounds the number of shares. */
  private static final int SHARES_MAX = 128;

  /** A key with fewer versions has no share of its own, which would cut its history short. */
  private static final int HOT_VERSIONS_MIN = 16;

  /** Fewer items of a sample say too little about the keys between them. */
  private static final int ITEMS_MIN = 8;

  /** A pool spares names with this part of a sibling's size, up to this part of its share. */
  private static final int SPARED_PARTS = 4;

  /** The newest version to evict. The key divides a revision that exceeds a share on its own. */
  private record Cutoff(long until, Bytes key) {}

  private static final Cutoff NONE = new Cutoff(0, Bytes.EMPTY);

  /** Each applies from its key up to the next one. */
  private final TreeMap<Bytes, Cutoff> cutoffs = new TreeMap<>(Map.of(Bytes.EMPTY, NONE));

  private final VersionSample sample;
  private final double largeBytes;

  /** Fits the versions of {@code sample} into {@code budget} bytes. */
  public FairShares(VersionSample sample, double budget) {
    this.sample = sample;
    this.largeBytes = Math.max(budget / SHARES_MAX, ITEMS_MIN * sample.resolution());
    divide(sample.items(any -> true), 0, budget);
  }

  /** Whether to evict the version of {@code key} that revision {@code until} has retired. */
  public boolean evicts(Bytes key, long until) {
    Bytes name = Evictions.truncate(key);
    Cutoff cutoff = cutoffs.floorEntry(name).getValue();
    return until < cutoff.until() || (until == cutoff.until() && name.compareTo(cutoff.key()) <= 0);
  }

  /** The {@code items} of one key, or of all keys with a prefix. */
  private record Child(KeyRange keys, List<Item> items, double bytes) {}

  /** Smallest first. {@code end} is the length of a key's prefix, or above that of the key. */
  private List<Child> children(List<Item> items, Function<Bytes, Integer> end) {
    return Evictions.group(items, Item::key, end).stream()
        .map(group -> {
          Bytes key = group.get(0).key();
          return new Child(range(key, end.apply(key)), group, sample.bytes(group));
        })
        .sorted(Comparator.comparingDouble(Child::bytes))
        .toList();
  }

  private static KeyRange range(Bytes key, int length) {
    return length > key.size() ? KeyRange.single(key) : KeyRange.prefix(key.slice(0, length));
  }

  /** Divides the share of the directory whose name has {@code depth} bytes. */
  private void divide(List<Item> items, int depth, double share) {
    if (sample.bytes(items) <= share) {
      return;
    }
    List<Item> pool = new ArrayList<>();
    List<Child> large = new ArrayList<>();
    for (Child child : children(items, key -> Evictions.levelEnd(key, depth))) {
      if (child.bytes() >= largeBytes
          && (!child.keys().isSingle()
              || child.items().stream().anyMatch(it -> it.version() >= HOT_VERSIONS_MIN))) {
        large.add(child);
      } else {
        pool.addAll(child.items());
      }
    }
    double ofPool = Math.max(share / 2, share - large.stream().mapToDouble(Child::bytes).sum());
    evictOldest(pool, depth, ofPool);
    double left = share - Math.min(ofPool, sample.bytes(pool));
    // The hot keys together count as one child, or a few would crowd out a whole tree beside them.
    long hot = large.stream().filter(it -> it.keys().isSingle()).count();
    ToLongFunction<Child> weight = it -> it.keys().isSingle() ? 1 : Math.max(1, hot);
    large.sort(Comparator.comparingDouble(it -> it.bytes() / weight.applyAsLong(it)));
    long weights = large.stream().mapToLong(weight).sum();
    for (Child child : large) {
      double ofChild = left * weight.applyAsLong(child) / weights;
      weights -= weight.applyAsLong(child);
      left -= Math.min(ofChild, child.bytes());
      set(child.keys(), NONE);
      if (child.keys().isSingle()) {
        evictOldest(child.items(), child.keys().from().size() + 1, ofChild);
      } else {
        divide(child.items(), child.keys().from().size(), ofChild);
      }
    }
  }

  private void evictOldest(List<Item> pool, int depth, double share) {
    double bytes = sample.bytes(pool);
    if (bytes <= share) {
      return;
    }
    List<Child> victims = new ArrayList<>();
    findVictims(
        new Child(range(pool.get(0).key(), depth), pool, bytes),
        depth,
        share / SPARED_PARTS,
        victims);
    List<Item> items = new ArrayList<>();
    victims.forEach(victim -> items.addAll(victim.items()));
    items.sort(Comparator.comparingLong(Item::until).thenComparing(Item::key));
    int count = 0;
    while (bytes > share && count < items.size()) {
      bytes -= sample.bytes(List.of(items.get(count++)));
    }
    Item last = items.get(count - 1);
    victims.forEach(victim -> set(victim.keys(), new Cutoff(last.until(), last.key())));
  }

  /** Follows the names byte by byte, as far as the sample tells them apart. */
  private void findVictims(Child parent, int depth, double sparedMax, List<Child> victims) {
    List<Child> children = children(parent.items(), key -> depth + 1);
    if (parent.keys().isSingle()
        || parent.bytes() < ITEMS_MIN * sample.resolution() * children.size()) {
      victims.add(parent);
      return;
    }
    double small = children.get(children.size() - 1).bytes() / SPARED_PARTS;
    double spared = 0;
    for (Child child : children) {
      if (child.bytes() <= Math.min(small, sparedMax - spared)) {
        spared += child.bytes();
      } else {
        double part = child.bytes() / (parent.bytes() - spared);
        findVictims(child, depth + 1, (sparedMax - spared) * part, victims);
      }
    }
  }

  /** A range must be set before those that it contains. */
  private void set(KeyRange keys, Cutoff cutoff) {
    Bytes end = keys.to();
    if (end != null) {
      cutoffs.put(end, cutoffs.floorEntry(end).getValue());
    }
    cutoffs.put(keys.from(), cutoff);
  }
}
