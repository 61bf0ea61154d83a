package io.quorate.arch.violations.core.raft;

import java.util.Random;

/** Violates a rule, so that a test sees the rule fail. */
public final class CreatesUnseededRandom {
  private CreatesUnseededRandom() {}

  static int random() {
    return new Random().nextInt();
  }
}
