package io.quorate.arch.violations.core.mvcc;

/** Violates a rule, so that a test sees the rule fail. */
public final class ReadsClock {
  private ReadsClock() {}

  static long now() {
    return System.nanoTime();
  }
}
