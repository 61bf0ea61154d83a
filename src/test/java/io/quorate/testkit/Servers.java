package io.quorate.testkit;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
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
 *   <li>{@code quorate.old}, {@code QUORATE_OLD}: the {@code bin/quorate} of the last release, for
 *       tests of upgrades; without it, they are skipped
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

  /** The command line of the last release. Skips the test without {@code QUORATE_OLD}. */
  public static List<String> released() {
    String program = setting("quorate.old", "QUORATE_OLD");
    return program == null
        ? Programs.missing("release", "QUORATE_OLD is not set")
        : List.of(program, "serve");
  }

  /** Whether {@code QUORATE_PEERS} is set. */
  public static boolean hasEtcd() {
    return setting("quorate.peers", "QUORATE_PEERS") != null;
  }

  /** The command line of etcd. Skips the test without {@code QUORATE_PEERS}. */
  public static List<String> etcd() {
    return List.of(etcdProgram("etcd").toString(), "--log-level", "info");
  }

  /** The path of a program of etcd. Skips the test without {@code QUORATE_PEERS}. */
  public static Path etcdProgram(String program) {
    String folder = setting("quorate.peers", "QUORATE_PEERS");
    return folder == null
        ? Programs.missing("etcd", "QUORATE_PEERS is not set")
        : Path.of(folder, program).toAbsolutePath();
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
