package io.quorate.arch.violations.core.statemachine;

import org.slf4j.LoggerFactory;

/** Violates a rule, so that a test sees the rule fail. */
public final class Logs {
  private Logs() {}

  static Object logger() {
    return LoggerFactory.getLogger(Logs.class);
  }
}
