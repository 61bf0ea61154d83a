package io.quorate.core.statemachine;

import org.jspecify.annotations.Nullable;

/** A command that was accepted. One that writes many keys takes several steps. */
interface Execution {
  /**
   * Executes one step; returns the response after the last one, and null before.
   *
   * @throws io.quorate.base.EtcdException if the command is refused before its first write
   */
  @Nullable CommandResponse proceed();

  /** A command that is already executed. */
  static Execution done(CommandResponse response) {
    return () -> response;
  }
}
