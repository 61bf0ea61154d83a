package io.quorate.platform.files;

import io.quorate.platform.os.CFunction;
import io.quorate.platform.os.OperatingSystem;
import java.util.Optional;

/** Java reports no error numbers, only their texts, which the C library translates. */
public final class ErrorTexts {
  private ErrorTexts() {}

  /** The text of an error number in this process; empty on Windows, or without native access. */
  public static Optional<String> of(int error) {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return Optional.empty();
    }
    try {
      return Optional.of(CFunction.errorText(error));
    } catch (LinkageError unavailable) {
      return Optional.empty();
    }
  }
}
