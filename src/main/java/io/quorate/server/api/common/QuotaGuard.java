package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.pekko.Call;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The check of the quota before a write is proposed. If the quota is exhausted, it raises the
 * NOSPACE alarm, so that all members refuse writes, and then refuses the write. Thread-safe.
 */
public final class QuotaGuard {
  private static final CompletionStage<Void> STARTED = CompletableFuture.completedStage(null);

  private final Supplier<CompletionStage<?>> raiseAlarm;
  private final LongPredicate hasRoomFor;
  private final BooleanSupplier disksLackSpace;
  private final CallQueue rewrites;
  private final AtomicLong rewritingBytes = new AtomicLong();

  /** The latest proposal of the alarm. Guarded by this. */
  private CompletableFuture<?> raising = CompletableFuture.completedFuture(null);

  /**
   * @param raiseAlarm proposes the alarm; completes when it is applied or has timed out
   * @param hasRoomFor whether so many bytes more fit into the quota
   * @param disksLackSpace whether writes are refused because of disks, whose members raise the
   *     alarm
   * @param threads begin the writes that have waited
   */
  public QuotaGuard(
      Supplier<CompletionStage<?>> raiseAlarm,
      LongPredicate hasRoomFor,
      BooleanSupplier disksLackSpace,
      Executor threads) {
    this.raiseAlarm = raiseAlarm;
    this.hasRoomFor = hasRoomFor;
    this.disksLackSpace = disksLackSpace;
    this.rewrites = new CallQueue(threads, 1);
  }

  /**
   * Runs a {@code write} that adds {@code bytes} to the store, or fails with {@code NO_SPACE}. As
   * in etcd, a write that exceeds the quota waits for the alarm, so that its client can see it.
   */
  public <T> CompletionStage<T> withRoomFor(long bytes, Supplier<CompletionStage<T>> write) {
    if (bytes > 0 && disksLackSpace.getAsBoolean()) {
      return CompletableFuture.failedFuture(EtcdError.NO_SPACE.exception());
    }
    if (bytes == 0 || hasRoomFor.test(bytes)) {
      return write.get();
    }
    return alarm()
        .handle((response, failure) -> {
          throw EtcdError.NO_SPACE.exception();
        });
  }

  /** Concurrent writes share one proposal. */
  private synchronized CompletionStage<?> alarm() {
    if (raising.isDone()) {
      raising = raiseAlarm.get().toCompletableFuture();
    }
    return raising;
  }

  /**
   * Runs a {@code write} that stores up to {@code bytesMax} of existing values again, which its
   * request does not show. A write that might not fit beside those in flight waits for its turn,
   * and is refused only if the quota is exhausted by then.
   *
   * @param write completes when the write has been applied or has failed
   * @return fails if the write was not run
   */
  public CompletionStage<Void> rewrite(
      Call call, long bytesMax, Supplier<CompletionStage<Void>> write) {
    return runsBesideOthers(bytesMax, write)
        ? STARTED
        : rewrites.take(
            call, () -> runsBesideOthers(bytesMax, write) ? STARTED : withRoomFor(1, write));
  }

  private boolean runsBesideOthers(long bytesMax, Supplier<CompletionStage<Void>> write) {
    boolean fits = hasRoomFor.test(rewritingBytes.addAndGet(bytesMax));
    (fits ? write.get() : STARTED).whenComplete((_, _) -> rewritingBytes.addAndGet(-bytesMax));
    return fits;
  }
}
