package io.quorate.tools.inspect;

/** A time or a revision cannot be used. The message is one line that says what to do. */
public final class BadPointException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception. */
  public BadPointException(String message) {
    super(message);
  }
}
