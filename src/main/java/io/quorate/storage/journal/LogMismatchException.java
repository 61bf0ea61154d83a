package io.quorate.storage.journal;

/** The log does not continue the store: one of them is from another member or another time. */
public final class LogMismatchException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  LogMismatchException(String finding) {
    super(finding);
  }
}
