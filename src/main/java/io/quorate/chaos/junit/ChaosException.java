package io.quorate.chaos.junit;

import org.jspecify.annotations.Nullable;

/**
 * A test under faults is inconclusive: a fault could not be ended, the cluster did not recover, or
 * there were no faults or no calls. The message ends with the seed and the log directory.
 */
public final class ChaosException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ChaosException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  private ChaosException(String message) {
    super(message, null, false, false);
  }

  /** Creates a note for the failure of a test. It needs no stack trace. */
  static ChaosException note(String message) {
    return new ChaosException(message);
  }
}
