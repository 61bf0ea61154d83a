package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first keys of a backlog of any size: all that are below a horizon. Pages move the horizon,
 * and the watch of the line keeps the keys below it up to date.
 *
 * <p>A range counts all its keys in spite of a limit. So a page ends where the density of the last
 * one lets expect enough keys, and only the first page, or one after a gap, counts the backlog.
 */
final class JobWindow {
  static final int PAGE = 256;

  /** The most pages that are kept beyond the demand. */
  private static final int SPARE_PAGES_MAX = 4;

  /** The most that a page can be wider than the one before. */
  private static final int GROWTH_MAX = 8;

  /** How far a window has read. The next one begins with a page that ends there. */
  static final class Extent {
    private @Nullable Bytes horizon;

    /** The difference of positions that holds about a page; 0 if it is unknown. */
    private long span;
  }

  /** The keys below the horizon. */
  final NavigableSet<Bytes> keys = new TreeSet<>();

  private final Interval all;
  private final Extent extent;
  private Bytes horizon;

  /** The page that is being read, and the changes in it since. */
  private @Nullable Interval page;

  private final List<Change> duringPage = new ArrayList<>();

  JobWindow(Interval all, Extent extent) {
    this.all = all;
    this.extent = extent;
    this.horizon = all.key();
  }

  /** The key that follows {@code key}, or else the first; null if the window has none. */
  @Nullable Bytes after(@Nullable Bytes key) {
    return keys.higher(key == null ? Bytes.EMPTY : key);
  }

  /** Whether it has all keys. */
  boolean isComplete() {
    return horizon.equals(all.end());
  }

  void apply(Change change) {
    Bytes key = change.key();
    if (page != null && page.contains(key)) {
      duringPage.add(change);
    } else if (change.isDelete()) {
      keys.remove(key);
    } else if (all.contains(key) && key.compareTo(horizon) < 0) {
      keys.add(key);
    }
  }

  /**
   * Aims at a few more keys than {@code demand}.
   *
   * @return the keys of which {@link #add} must get the first {@link #PAGE}
   */
  Optional<Interval> fit(int demand) {
    if (page != null) {
      return Optional.empty();
    }
    while (keys.size() > demand + SPARE_PAGES_MAX * PAGE) {
      horizon = keys.removeLast();
      extent.horizon = horizon;
    }
    if (keys.size() < demand + PAGE / 2 && !isComplete()) {
      page = Interval.between(horizon, endOfPage());
    }
    return Optional.ofNullable(page);
  }

  private Bytes endOfPage() {
    if (horizon.equals(all.key())) {
      return extent.horizon == null ? all.end() : extent.horizon;
    }
    long position = JobKeys.numberOf(all, horizon);
    return position < 0 || extent.span <= 0 || position + extent.span < 0
        ? all.end()
        : JobKeys.in(all, JobKeys.digits(position + extent.span));
  }

  void add(RangeResult result) {
    Interval read = Objects.requireNonNull(page);
    List<KeyValue> found = result.kvs();
    if (result.more()) {
      horizon = found.getLast().key().concat(Bytes.wrap(new byte[1]));
      extent.span =
          1 + JobKeys.numberOf(all, horizon) - JobKeys.numberOf(all, found.getFirst().key());
    } else {
      horizon = read.end();
      if (!read.key().equals(all.key())) {
        int growth = found.isEmpty() ? 0 : Math.min(GROWTH_MAX, PAGE / found.size());
        extent.span = growth * Math.min(extent.span, Long.MAX_VALUE / GROWTH_MAX);
      }
    }
    extent.horizon = horizon;
    page = null;
    found.forEach(kv -> keys.add(kv.key()));
    duringPage.forEach(this::apply);
    duringPage.clear();
  }
}
