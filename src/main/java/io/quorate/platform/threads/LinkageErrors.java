package io.quorate.platform.threads;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices code that cannot be loaded, as after an update has removed files of Java. The JVM never
 * tries again, so only a restart helps. Code that has a fallback catches its error before it gets
 * here. Thread-safe.
 */
public final class LinkageErrors {
  private static final int CAUSES_MAX = 16;

  private static volatile Consumer<LinkageError> handler = error -> {};

  private LinkageErrors() {}

  /** Sets what happens on such an error. Only for the owner of the process. */
  public static void handleWith(Consumer<LinkageError> newHandler) {
    handler = newHandler;
  }

  /** Calls the handler if {@code failure} is a {@link LinkageError}, or was caused by one. */
  public static void notice(@Nullable Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
      if (cause instanceof LinkageError error) {
        handler.accept(error);
        return;
      }
      cause = cause.getCause();
    }
  }
}
