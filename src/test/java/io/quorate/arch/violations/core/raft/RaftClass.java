package io.quorate.arch.violations.core.raft;

/** Violates no rule; other examples import it. */
public final class RaftClass {
  private RaftClass() {}

  public static int one() {
    return 1;
  }
}
