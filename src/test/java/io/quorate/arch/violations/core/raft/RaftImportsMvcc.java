package io.quorate.arch.violations.core.raft;

/** Violates a rule, so that a test sees the rule fail. */
public final class RaftImportsMvcc {
  private RaftImportsMvcc() {}

  static int two() {
    return io.quorate.arch.violations.core.mvcc.MvccClass.one();
  }
}
