package io.quorate.arch.violations.base;

import io.quorate.arch.violations.core.raft.RaftClass;

/** Violates a rule, so that a test sees the rule fail. */
public final class BaseImportsRaft {
  private BaseImportsRaft() {}

  static int two() {
    return RaftClass.one();
  }
}
