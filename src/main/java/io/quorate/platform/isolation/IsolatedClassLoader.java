package io.quorate.platform.isolation;

import java.net.URL;
import java.net.URLClassLoader;

/**
 * Loads the JDK and the contents of one directory. Of the application it sees only the classes of
 * Quorate that the directory lacks, which are the API, and SLF4J 2, so that members write to the
 * application's log. Thread-safe.
 */
final class IsolatedClassLoader extends URLClassLoader {
  private static final String SLF4J_2 = "org/slf4j/spi/LoggingEventBuilder.class";

  static {
    registerAsParallelCapable();
  }

  private final ClassLoader application;
  private final boolean sharesLog;

  IsolatedClassLoader(URL directory, ClassLoader application) {
    super("quorate", new URL[] {directory}, getPlatformClassLoader());
    this.application = application;
    this.sharesLog = application.getResource(SLF4J_2) != null;
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (sharesLog && name.startsWith("org.slf4j.")) {
      return application.loadClass(name);
    }
    try {
      return super.findClass(name);
    } catch (ClassNotFoundException e) {
      if (name.startsWith("io.quorate.")) {
        return application.loadClass(name);
      }
      throw e;
    }
  }
}
