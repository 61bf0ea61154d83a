package io.quorate.node.config;

import org.jspecify.annotations.Nullable;

/** A member cannot start. The message is one line for the user. */
public class StartException extends Exception {
  private static final long serialVersionUID = 1;

  /** An error with a one-line {@code message}. */
  public StartException(@Nullable String message) {
    super(message);
  }

  /** The same with its {@code cause}. */
  public StartException(String message, Throwable cause) {
    super(message, cause);
  }
}
