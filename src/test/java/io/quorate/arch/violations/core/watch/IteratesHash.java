package io.quorate.arch.violations.core.watch;

import java.util.HashMap;

/** Violates a rule, so that a test sees the rule fail. */
public final class IteratesHash {
  private IteratesHash() {}

  static Object first(HashMap<String, String> map) {
    return map.entrySet().iterator().next();
  }
}
