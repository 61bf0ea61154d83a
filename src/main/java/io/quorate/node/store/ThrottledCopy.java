package io.quorate.node.store;

import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.node.threads.MemberThreads;
import io.quorate.storage.lmdb.StoreCopy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Runs copies of the store on the reader pool, with pauses between their steps, so that the log
 * keeps most of the disk. Any thread.
 */
public final class ThrottledCopy {
  private final StoreCopy copy;
  private final Runnable checkRoom;
  private final BulkWorkThrottle throttle;
  private final Executor readerPool;
  private final CompletableFuture<Path> result = new CompletableFuture<>();

  private ThrottledCopy(
      StoreCopy copy, Runnable checkRoom, BulkWorkThrottle throttle, Executor readerPool) {
    this.copy = copy;
    this.checkRoom = checkRoom;
    this.throttle = throttle;
    this.readerPool = readerPool;
  }

  /**
   * Runs {@code copy} on {@code threads}; completes with its directory.
   *
   * @param checkRoom runs before each step, and ends the copy if it throws
   */
  public static CompletionStage<Path> run(
      StoreCopy copy, Runnable checkRoom, LongSupplier requests, MemberThreads threads) {
    ThrottledCopy task =
        new ThrottledCopy(
            copy, checkRoom, BulkWorkThrottle.ofDisk(requests, threads), threads.readerPool());
    task.readerPool.execute(task::next);
    return task.result;
  }

  private void next() {
    try {
      checkRoom.run();
      throttle.run(copy::next).thenAcceptAsync(this::onStepDone, readerPool);
    } catch (RuntimeException e) {
      copy.close();
      result.completeExceptionally(e);
    }
  }

  private void onStepDone(boolean more) {
    if (more) {
      next();
    } else {
      copy.close();
      result.complete(copy.dir());
    }
  }
}
