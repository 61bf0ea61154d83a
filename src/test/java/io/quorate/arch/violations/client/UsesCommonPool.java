package io.quorate.arch.violations.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/** Uses threads that it shares with the application. */
interface UsesCommonPool {
  static Object stage(CompletableFuture<?> future, Runnable work) {
    return future.thenRunAsync(work);
  }

  static Object timer(CompletableFuture<?> future) {
    return future.orTimeout(1, TimeUnit.SECONDS);
  }

  static Object pool() {
    return ForkJoinPool.commonPool();
  }
}
