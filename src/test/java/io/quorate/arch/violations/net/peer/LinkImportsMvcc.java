package io.quorate.arch.violations.net.peer;

import io.quorate.arch.violations.core.mvcc.MvccClass;

/** Violates a rule, so that a test sees the rule fail. */
public final class LinkImportsMvcc {
  private LinkImportsMvcc() {}

  static int two() {
    return MvccClass.one();
  }
}
