package io.quorate.platform.threads;

import java.util.concurrent.CompletionException;

/** The failures of completion stages. */
public final class Failures {
  private Failures() {}

  /**
   * {@code failure} without the wrapper that dependent stages add. Stages catch even errors, so
   * {@link LinkageErrors} sees it first.
   */
  public static Throwable unwrap(Throwable failure) {
    LinkageErrors.notice(failure);
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
