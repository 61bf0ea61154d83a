package io.quorate.arch.violations.core.watch;

import java.util.Set;

/** Violates a rule, so that a test sees the rule fail. */
public final class UsesSetOf {
  private UsesSetOf() {}

  static Set<String> set() {
    return Set.of("a", "b");
  }
}
