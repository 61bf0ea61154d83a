package io.quorate.node.integrity;

import org.jspecify.annotations.Nullable;

/**
 * The digests of the state after the newest applied entries, for comparison with other members. One
 * thread adds digests, any thread reads them.
 */
public final class AppliedDigests {
  /** How many digests are kept: more than a second of the fastest writes, in 512 KiB. */
  private static final int DIGESTS_MAX = 1 << 16;

  private final long[] digests = new long[DIGESTS_MAX];
  private long first = 1;
  private long last;

  /** Forgets all digests, since the state at {@code index} was read from a store. */
  public synchronized void restart(long index, long digest) {
    first = index;
    add(index, digest);
  }

  /** Adds the digest after the next entry, which is at {@code index}. */
  public synchronized void add(long index, long digest) {
    digests[(int) (index % DIGESTS_MAX)] = digest;
    last = index;
    first = Math.max(first, last - DIGESTS_MAX + 1);
  }

  /** The newest index, or 0. */
  synchronized long newest() {
    return last;
  }

  /** The digest after the entry at {@code index}; null if it is unknown. */
  synchronized @Nullable Long at(long index) {
    return index < first || index > last ? null : (Long) digests[(int) (index % DIGESTS_MAX)];
  }
}
