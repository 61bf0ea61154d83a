package io.quorate.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * Computes when each lease is renewed and when it is lost. It is a pure function of the times
 * passed in, in nanoseconds of one monotonic clock.
 *
 * <p>A lease that was requested at {@code a} with a time to live of {@code t} exists at least until
 * {@code a + t}, since the member starts to count later. It counts as lost shortly before that, to
 * allow for clock drift and late timers. It is renewed after a third of its time to live, minus a
 * random jitter, so that leases that were granted together are not renewed together.
 *
 * <p>Not thread-safe.
 */
final class LeaseSchedule {
  private static final long MILLI = 1_000_000;

  /** How long a renewal may take before it is sent again, to another member. */
  private static final long RESPONSE_NANOS_MIN = 250 * MILLI;

  private static final long RESPONSE_NANOS_MAX = 2_000 * MILLI;

  /** The interval between checks of a renewal that got no response in time. */
  private static final long RECHECK_NANOS = 10 * MILLI;

  /** The allowance for late timers; another fiftieth of the time to live allows for clock drift. */
  private static final long TIMER_DELAY_NANOS = 20 * MILLI;

  private static final long DRIFT_PART = 50;

  /** Stale wake-ups are removed when there are more than this many for each lease. */
  private static final int WAKEUPS_PER_LEASE_MAX = 4;

  private static final int WAKEUPS_MIN = 256;

  /** The largest jitter, as a fraction of the third. */
  private static final long JITTER_PART = 5;

  private final Map<Long, Entry> entries = new HashMap<>();
  private final PriorityQueue<Wakeup> wakeups = new PriorityQueue<>();

  /** The leases to renew as soon as possible, longest waiting first. */
  private final Queue<Entry> due = new ArrayDeque<>();

  private final RandomGenerator random;

  /** The state of one lease. */
  private static final class Entry {
    final long id;
    long ttlNanos;
    long lostAt;
    long dueAt;
    long sentAt;
    boolean isSent;
    boolean isDue;

    Entry(long id) {
      this.id = id;
    }
  }

  /** When a lease must be checked; stale once the lease has another due time. */
  private record Wakeup(long at, Entry entry) implements Comparable<Wakeup> {
    @Override
    public int compareTo(Wakeup other) {
      return Long.compare(at - other.at, 0);
    }
  }

  /**
   * The actions that are due.
   *
   * @param renew the leases to renew
   * @param lost the leases that are lost
   * @param isStalled whether a renewal got no response in time
   */
  record Work(List<Long> renew, List<Long> lost, boolean isStalled) {}

  LeaseSchedule(RandomGenerator random) {
    this.random = random;
  }

  int size() {
    return entries.size();
  }

  boolean contains(long id) {
    return entries.containsKey(id);
  }

  /**
   * Adds a lease that was requested at {@code requestedAt}. Returns when it is lost. A lease that
   * is there already keeps its deadline and is renewed at once, since its ID may have been reused.
   */
  long granted(long id, long ttlNanos, long requestedAt) {
    Entry known = entries.get(id);
    if (known != null) {
      if (!known.isSent && !known.isDue) {
        schedule(known, requestedAt);
      }
      return known.lostAt;
    }
    Entry entry = new Entry(id);
    entries.put(id, entry);
    return prolong(entry, ttlNanos, requestedAt);
  }

  private long prolong(Entry entry, long ttlNanos, long requestedAt) {
    entry.ttlNanos = ttlNanos;
    entry.isSent = false;
    entry.lostAt = requestedAt + ttlNanos - ttlNanos / DRIFT_PART - TIMER_DELAY_NANOS;
    long third = ttlNanos / 3;
    schedule(entry, requestedAt + third - random.nextLong(third / JITTER_PART + 1));
    return entry.lostAt;
  }

  /** Schedules the next check, at the latest when the lease is lost. */
  private void schedule(Entry entry, long dueAt) {
    entry.dueAt = dueAt - entry.lostAt < 0 ? dueAt : entry.lostAt;
    wakeups.add(new Wakeup(entry.dueAt, entry));
  }

  /**
   * A member has renewed a lease, in response to the last request.
   *
   * @return when the lease is lost; 0 for an unknown id
   */
  long renewed(long id, long ttlNanos) {
    Entry entry = entries.get(id);
    if (entry == null) {
      return 0;
    }
    if (!entry.isSent) {
      return entry.lostAt;
    }
    return prolong(entry, ttlNanos, entry.sentAt);
  }

  /** Removes a lease; returns whether it was there. */
  boolean remove(long id) {
    boolean isRemoved = entries.remove(id) != null;
    if (wakeups.size() > WAKEUPS_PER_LEASE_MAX * entries.size() + WAKEUPS_MIN) {
      wakeups.removeIf(this::isStale);
      due.removeIf(entry -> entries.get(entry.id) != entry);
    }
    return isRemoved;
  }

  private boolean isStale(Wakeup wakeup) {
    return entries.get(wakeup.entry().id) != wakeup.entry() || wakeup.entry().dueAt != wakeup.at();
  }

  /** The number of scheduled checks, stale ones included. */
  int wakeups() {
    return wakeups.size() + due.size();
  }

  /** The connection was lost: all renewals in flight are sent again. */
  void disconnected(long now) {
    for (Entry entry : entries.values()) {
      if (entry.isSent) {
        entry.isSent = false;
        schedule(entry, now);
      }
    }
  }

  /**
   * Returns the actions that are due at {@code now}.
   *
   * @param renewMax how many renewals can be sent; 0 without a connection
   */
  Work work(long now, int renewMax) {
    List<Long> renew = new ArrayList<>();
    List<Long> lost = new ArrayList<>();
    List<Entry> stalled = new ArrayList<>();
    while (!wakeups.isEmpty() && wakeups.peek().at() - now <= 0) {
      Wakeup wakeup = wakeups.remove();
      Entry entry = wakeup.entry();
      if (isStale(wakeup)) {
        continue;
      }
      if (now - entry.lostAt >= 0) {
        entries.remove(entry.id);
        lost.add(entry.id);
      } else if (entry.isSent) {
        stalled.add(entry);
      } else {
        entry.isDue = true;
        due.add(entry);
        schedule(entry, entry.lostAt);
      }
    }
    stalled.forEach(entry -> schedule(entry, now + RECHECK_NANOS));
    while (renew.size() < renewMax && !due.isEmpty()) {
      Entry entry = due.remove();
      if (entries.get(entry.id) == entry && entry.isDue) {
        renew.add(entry.id);
        entry.isDue = false;
        entry.isSent = true;
        entry.sentAt = now;
        schedule(entry, now + responseNanos(entry));
      }
    }
    return new Work(renew, lost, !stalled.isEmpty());
  }

  /**
   * The time from {@code now} to the next action, between {@code minMillis} and {@code maxMillis}.
   */
  long millisToNext(long now, long minMillis, long maxMillis) {
    if (!due.isEmpty()) {
      return minMillis;
    }
    Wakeup next = wakeups.peek();
    long millis = next == null ? maxMillis : (next.at() - now) / MILLI;
    return Math.max(minMillis, Math.min(maxMillis, millis));
  }

  private static long responseNanos(Entry entry) {
    return Math.max(RESPONSE_NANOS_MIN, Math.min(RESPONSE_NANOS_MAX, entry.ttlNanos / 6));
  }
}
