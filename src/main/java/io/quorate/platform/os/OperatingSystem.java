package io.quorate.platform.os;

import java.io.IOException;

/** The systems that Quorate tells apart. Only Linux is supported in production. */
public enum OperatingSystem {
  LINUX,
  /** macOS, or another system of which only POSIX is assumed. */
  POSIX,
  WINDOWS;

  /** The system of this process. */
  public static final OperatingSystem CURRENT = named(System.getProperty("os.name"));

  static OperatingSystem named(String name) {
    return name.equals("Linux") ? LINUX : name.startsWith("Windows") ? WINDOWS : POSIX;
  }

  /** Whether this process runs on this system. */
  public boolean isCurrent() {
    return this == CURRENT;
  }

  /** Refuses {@code feature} unless this system is Linux. */
  public void requireLinux(String feature) throws IOException {
    if (this != LINUX) {
      throw new IOException(feature + " is only supported on Linux");
    }
  }
}
