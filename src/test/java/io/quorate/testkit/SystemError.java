package io.quorate.testkit;

import io.quorate.platform.files.ErrorTexts;
import io.quorate.platform.os.OperatingSystem;
import java.util.Locale;

/** Errors of the operating system, in the language in which this process gets them. */
public enum SystemError {
  ENOENT(2, 2, "No such file or directory"),
  EIO(5, 5, "Input/output error"),
  EMFILE(24, 24, "Too many open files"),
  ENOSPC(28, 28, "No space left on device"),
  EADDRINUSE(98, 48, "Address already in use"),
  ECONNREFUSED(111, 61, "Connection refused");

  private final int number;
  private final String english;

  SystemError(int linux, int bsd, String english) {
    this.number = OperatingSystem.LINUX.isCurrent() ? linux : bsd;
    this.english = english;
  }

  /** As the JDK reports it. */
  public String text() {
    return ErrorTexts.of(number).orElse(english);
  }

  /** As a member reports it. */
  public String lowerCase() {
    return text().toLowerCase(Locale.ROOT);
  }
}
