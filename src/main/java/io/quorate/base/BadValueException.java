package io.quorate.base;

/** A value cannot be parsed. The message gives the reason in the words of etcd. */
public final class BadValueException extends Exception {
  private static final long serialVersionUID = 1;

  /** An error with the reason {@code message}. */
  public BadValueException(String message) {
    super(message, null, false, false);
  }
}
