package io.quorate.arch.violations.node;

import org.lmdbjava.Env;

/** Violates a rule, so that a test sees the rule fail. */
public final class OpensTable {
  private OpensTable() {}

  static Object table() {
    return Env.builder();
  }
}
