package io.quorate.arch.violations.net.x509;

import org.slf4j.LoggerFactory;

/** Violates a rule, so that a test sees the rule fail. */
public final class UsesLibrary {
  private UsesLibrary() {}

  static Object logger() {
    return LoggerFactory.getLogger(UsesLibrary.class);
  }
}
