package io.quorate.node.space;

import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.UsageScan;
import io.quorate.node.store.StoreReader;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Runs the scans that add up the space of the store, and keeps their latest results. The scans take
 * turns, one slice at a time, and each slice queues behind the other reads. So all scans together
 * occupy one thread of the pool, and no view stays open for long. Any thread; nothing blocks.
 */
public final class UsageScanner {
  /** The most groups, and the most keys, in a result. */
  public static final int ITEMS_MAX = 1000;

  /** How many scans may be in progress before a client's is refused. */
  static final int SCANS_MAX = 4;

  /** The heap that the kept results may take, in bytes. */
  static final long CACHE_BYTES_MAX = Heap.scaled(4L << 20);

  /** The heap that keeping a result takes in addition, in bytes, rounded up. */
  private static final int ENTRY_BYTES = 256;

  /** A slice has at most 8,192 rows, and takes milliseconds. */
  private static final PageLimits LIMITS = new PageLimits(ITEMS_MAX, 1L << 20, 2L << 20);

  /**
   * The result of a scan.
   *
   * @param ageMillis the time since the scan began
   */
  public record Result(SpaceUsage usage, long ageMillis, long scanMillis) {}

  private record Finished(SpaceUsage usage, long beginNanos, long endNanos) {
    Result at(long nowNanos) {
      return new Result(
          usage,
          TimeUnit.NANOSECONDS.toMillis(nowNanos - beginNanos),
          TimeUnit.NANOSECONDS.toMillis(endNanos - beginNanos));
    }
  }

  private record Running(
      SpaceUsage.Query query,
      UsageScan scan,
      long beginNanos,
      BooleanSupplier isCancelled,
      CompletableFuture<Result> result) {}

  private final StoreReader store;
  private final Executor pool;
  private final LongSupplier nanoTime;
  // Guarded by this. The first scan has the turn; the first result is the oldest.
  private final ArrayDeque<Running> scans = new ArrayDeque<>();
  private final LinkedHashMap<SpaceUsage.Query, Finished> cache = new LinkedHashMap<>();
  private long cacheBytes;
  private volatile boolean stopped;

  /**
   * @param pool runs the slices, which may block
   * @param nanoTime a clock like {@link System#nanoTime}
   */
  public UsageScanner(StoreReader store, Executor pool, LongSupplier nanoTime) {
    this.store = store;
    this.pool = pool;
    this.nanoTime = nanoTime;
  }

  /**
   * A result that is less than {@code ageMillisMax} old, or else that of a new scan.
   *
   * @param isCancelled is asked before each slice
   * @throws io.quorate.base.EtcdException "too many requests" if there is no room for another scan
   */
  public synchronized CompletionStage<Result> usage(
      SpaceUsage.Query query, long ageMillisMax, BooleanSupplier isCancelled) {
    Finished kept = cache.get(query);
    Result earlier = kept == null ? null : kept.at(nanoTime.getAsLong());
    if (earlier != null && earlier.ageMillis() < ageMillisMax) {
      return CompletableFuture.completedFuture(earlier);
    }
    if (scans.size() >= SCANS_MAX) {
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
    return scan(query, isCancelled);
  }

  /** Begins a scan, however many there are: for the member itself, which runs one at a time. */
  synchronized CompletionStage<Result> scan(SpaceUsage.Query query, BooleanSupplier isCancelled) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    scans.add(
        new Running(
            query, new UsageScan(query, LIMITS), nanoTime.getAsLong(), isCancelled, result));
    if (scans.size() == 1) {
      beginTurn();
    }
    return result;
  }

  /** Fails all scans before their next slice. */
  public void stop() {
    stopped = true;
  }

  private void beginTurn() {
    Running first = scans.element();
    pool.execute(() -> readSlice(first));
  }

  private void readSlice(Running running) {
    boolean isComplete;
    try {
      if (stopped || running.isCancelled().getAsBoolean()) {
        throw (stopped ? EtcdError.STOPPED : EtcdError.CANCELED).exception();
      }
      isComplete = store.read(running.scan()::proceed);
    } catch (RuntimeException failure) {
      endTurn(true);
      running.result().completeExceptionally(failure);
      return;
    }
    endTurn(isComplete);
    if (isComplete) {
      Finished finished =
          new Finished(running.scan().finish(), running.beginNanos(), nanoTime.getAsLong());
      keep(running.query(), finished);
      running.result().complete(finished.at(finished.endNanos()));
    }
  }

  private synchronized void endTurn(boolean wasLast) {
    Running first = scans.remove();
    if (!wasLast) {
      scans.add(first);
    }
    if (!scans.isEmpty()) {
      beginTurn();
    }
  }

  private synchronized void keep(SpaceUsage.Query query, Finished finished) {
    Finished replaced = cache.remove(query);
    cache.put(query, finished);
    cacheBytes += bytesOf(query, finished) - (replaced == null ? 0 : bytesOf(query, replaced));
    Iterator<Map.Entry<SpaceUsage.Query, Finished>> entries = cache.entrySet().iterator();
    while (cacheBytes > CACHE_BYTES_MAX) {
      Map.Entry<SpaceUsage.Query, Finished> oldest = entries.next();
      cacheBytes -= bytesOf(oldest.getKey(), oldest.getValue());
      entries.remove();
    }
  }

  private static long bytesOf(SpaceUsage.Query query, Finished finished) {
    return ENTRY_BYTES + finished.usage().heapBytes() + query.separator().size();
  }
}
