package io.quorate.embedded;

import org.jspecify.annotations.Nullable;

/**
 * A cluster or a member could not be started or stopped. The message is one line with the reason.
 * For a rejected flag or directory it is the line that {@code quorate serve} prints.
 */
public final class QuorateException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a one-line {@code message}. */
  public QuorateException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
