package io.quorate.platform.isolation;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Access to the member and its libraries. In {@code quorate-test} they are in a directory of the
 * jar that only an {@link IsolatedClassLoader} reads. Elsewhere they are on the class path, and
 * these methods isolate nothing. Thread-safe.
 */
public final class Isolation {
  private static final @Nullable URL DIRECTORY =
      Isolation.class.getResource("/META-INF/quorate-isolated/");

  /** Shared by all clusters, so that classes and native libraries are loaded once. */
  private static final ClassLoader LOADER =
      DIRECTORY == null
          ? Isolation.class.getClassLoader()
          : new IsolatedClassLoader(DIRECTORY, Isolation.class.getClassLoader());

  private Isolation() {}

  /** Creates an instance of the isolated class {@code name}, which implements a shared type. */
  public static <T> T newInstance(Class<T> type, String name) {
    try {
      return type.cast(LOADER.loadClass(name).getConstructor().newInstance());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot load " + name, e);
    }
  }

  /**
   * Runs {@code action} with the context class loader in which libraries find their resources.
   * Threads that it starts inherit that loader.
   */
  public static <T> T call(Supplier<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    thread.setContextClassLoader(DIRECTORY == null ? original : LOADER);
    try {
      return action.get();
    } finally {
      thread.setContextClassLoader(original);
    }
  }

  /** The arguments with which {@code java} runs {@code mainClass} in another process. */
  public static List<String> javaArguments(String mainClass) {
    if (DIRECTORY == null) {
      return List.of("-cp", System.getProperty("java.class.path"), mainClass);
    }
    try {
      URL jar = ((JarURLConnection) DIRECTORY.openConnection()).getJarFileURL();
      return List.of("-cp", Path.of(jar.toURI()).toString(), Isolation.class.getName(), mainClass);
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("cannot locate the jar of " + DIRECTORY, e);
    }
  }

  /** Runs the isolated main class that the first argument names, with the other arguments. */
  public static void main(String[] args) throws ReflectiveOperationException {
    Thread.currentThread().setContextClassLoader(LOADER);
    Object arguments = Arrays.copyOfRange(args, 1, args.length);
    LOADER.loadClass(args[0]).getMethod("main", String[].class).invoke(null, arguments);
  }
}
