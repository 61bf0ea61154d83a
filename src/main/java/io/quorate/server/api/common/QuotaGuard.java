package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The check of the quota before a write is proposed. If the quota is exhausted, it raises the
 * NOSPACE alarm, so that all members refuse writes, and then refuses the write. Thread-safe.
 */
public final class QuotaGuard {
  private final Supplier<CompletionStage<?>> raiseAlarm;
  private final LongPredicate hasRoomFor;
  private final BooleanSupplier disksLackSpace;
  private final AtomicLong rewritingBytes = new AtomicLong();

  /** The latest proposal of the alarm. Guarded by this. */
  private CompletableFuture<?> raising = CompletableFuture.completedFuture(null);

  /**
   * @param raiseAlarm proposes the alarm; completes when it is applied or has timed out
   * @param hasRoomFor whether so many bytes more fit into the quota
   * @param disksLackSpace whether writes are refused because of disks, whose members raise the
   *     alarm
   */
  public QuotaGuard(
      Supplier<CompletionStage<?>> raiseAlarm,
      LongPredicate hasRoomFor,
      BooleanSupplier disksLackSpace) {
    this.raiseAlarm = raiseAlarm;
    this.hasRoomFor = hasRoomFor;
    this.disksLackSpace = disksLackSpace;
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
   * Admits a write that stores up to {@code bytesMax} of existing values again, which its request
   * does not show. If those in flight may not fit together, only one is admitted at a time.
   *
   * @return to be run once, when the write has ended
   * @throws io.quorate.base.EtcdException "too many requests"
   */
  public Runnable admitRewrite(long bytesMax) {
    long all = rewritingBytes.addAndGet(bytesMax);
    Runnable end = () -> rewritingBytes.addAndGet(-bytesMax);
    if (all > bytesMax && !hasRoomFor.test(all)) {
      end.run();
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
    return end;
  }
}
