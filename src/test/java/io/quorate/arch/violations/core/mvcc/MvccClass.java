package io.quorate.arch.violations.core.mvcc;

/** Violates no rule; other examples import it. */
public final class MvccClass {
  private MvccClass() {}

  public static int one() {
    return 1;
  }
}
