package io.quorate.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The command lines of the servers that the tests start. They accept etcd's flags.
 *
 * <p>Each setting is a system property or an environment variable:
 *
 * <ul>
 *   <li>{@code quorate.server}, {@code QUORATE_SERVER}: the server under test, split at spaces; by
 *       default {@code bin/quorate serve}
 *   <li>{@code quorate.peers}, {@code QUORATE_PEERS}: the folder with {@code etcd}, {@code etcdctl}
 *       and {@code etcdutl}; without it, tests that need them are skipped
 *   <li>{@code quorate.old}, {@code QUORATE_OLD}: the {@code bin/quorate} of an earlier release,
 *       for tests of upgrades; without it, they are skipped
 * </ul>
 */
public final class Servers {
  private Servers() {}

  /** The command line of the server under test. */
  public static List<String> underTest() {
    String given = setting("quorate.server", "QUORATE_SERVER");
    if (given != null) {
      return List.of(given.trim().split("\\s+"));
    }
    return List.of(new File("bin/quorate").getAbsolutePath(), "serve");
  }

  /** Whether {@code QUORATE_SERVER} names the server under test. */
  public static boolean isGiven() {
    return setting("quorate.server", "QUORATE_SERVER") != null;
  }

  /** The command line of an earlier release; empty without {@code QUORATE_OLD}. */
  public static Optional<List<String>> released() {
    return Optional.ofNullable(setting("quorate.old", "QUORATE_OLD"))
        .map(program -> List.of(program, "serve"));
  }

  /** The command line of etcd; empty without {@code QUORATE_PEERS}. */
  public static Optional<List<String>> etcd() {
    return etcdProgram("etcd").map(path -> List.of(path.toString(), "--log-level", "info"));
  }

  /** The path of a program of etcd; empty without {@code QUORATE_PEERS}. */
  public static Optional<Path> etcdProgram(String program) {
    String folder = setting("quorate.peers", "QUORATE_PEERS");
    if (folder == null) {
      return Optional.empty();
    }
    Path path = Path.of(folder, program).toAbsolutePath();
    if (!Files.isExecutable(path)) {
      throw new IllegalStateException(
          "QUORATE_PEERS names a folder without " + program + ": " + path);
    }
    return Optional.of(path);
  }

  /** The path of a program on PATH, if there is one. */
  public static Optional<Path> onPath(String program) {
    for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      Path path = Path.of(folder, program);
      if (!folder.isEmpty() && Files.isExecutable(path)) {
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }

  /** Prints a line that says what was skipped, and why. */
  public static void printSkipped(String what, String why) {
    System.out.println("skipped: " + what + ": " + why);
  }

  /** The integer in a system property, or {@code defaultValue}. */
  public static int intProperty(String property, int defaultValue) {
    return Integer.parseInt(System.getProperty(property, Integer.toString(defaultValue)));
  }

  static @Nullable String setting(String property, String variable) {
    String value = System.getProperty(property, System.getenv(variable));
    return value == null || value.isBlank() ? null : value;
  }
}
