package io.quorate.arch.violations.core.auth;

import java.nio.file.Path;

/** Violates a rule, so that a test sees the rule fail. */
public final class WritesFiles {
  private WritesFiles() {}

  static Path path() {
    return Path.of("x");
  }
}
