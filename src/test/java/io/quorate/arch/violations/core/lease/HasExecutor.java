package io.quorate.arch.violations.core.lease;

import java.util.concurrent.ForkJoinPool;

/** Violates a rule, so that a test sees the rule fail. */
public final class HasExecutor {
  private HasExecutor() {}

  static Object pool() {
    return ForkJoinPool.commonPool();
  }
}
