package io.quorate.server.api.kv;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers how many keys follow the pages of lists. A response has the number of all keys in its
 * range, so each page of a long list would count the rest of it again. The next page asks for the
 * same revision, at which that number never changes. Thread-safe.
 */
final class PageCounts {
  /**
   * The most pages that are remembered; then those that were not used for longest are forgotten.
   */
  private static final int PAGES_MAX = 1_000;

  /** The longest bound of a range that is remembered, in bytes. */
  private static final int KEY_BYTES_MAX = 4 << 10;

  /** What {@link #get} returns for a range that nobody has counted. */
  static final long UNKNOWN = -1;

  private record Page(KeyRange rest, long revision) {}

  private final Map<Page, Long> counts =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Page, Long> eldest) {
          return size() > PAGES_MAX;
        }
      };

  /** The number of keys in {@code range} at {@code revision}, or {@link #UNKNOWN}. */
  synchronized long get(KeyRange range, long revision) {
    return counts.getOrDefault(new Page(range, revision), UNKNOWN);
  }

  /** Remembers the number of keys in {@code rest}, with which the next page begins. */
  synchronized void put(KeyRange rest, long revision, long count) {
    Bytes to = rest.to();
    if (rest.from().size() <= KEY_BYTES_MAX && (to == null || to.size() <= KEY_BYTES_MAX)) {
      counts.put(new Page(rest, revision), count);
    }
  }
}
