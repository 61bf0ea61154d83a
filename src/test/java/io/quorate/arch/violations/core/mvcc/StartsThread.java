package io.quorate.arch.violations.core.mvcc;

/** Violates a rule, so that a test sees the rule fail. */
public final class StartsThread {
  private StartsThread() {}

  static Thread thread() {
    return new Thread(() -> {});
  }
}
