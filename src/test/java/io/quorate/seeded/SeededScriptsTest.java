package io.quorate.seeded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeds each bug that names a unit test into a copy of its class: that test must fail. It runs in a
 * separate JVM, with the copy first on the class path. The same command must pass without the copy.
 * {@code -Dseeded} selects bugs, as {@link SeededBug} says.
 */
@Tag("seeded")
class SeededScriptsTest {
  /** Ends a test that hangs. The longest test takes three minutes on two busy cores. */
  private static final int SECONDS_MAX = 1200;

  private static final int LOG_LINES_MAX = 20;

  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The tests that have passed without a bug. */
  private static final Set<String> PASSED = ConcurrentHashMap.newKeySet();

  @TempDir Path folder;

  static List<SeededBug> bugs() throws IOException {
    return SeededBug.foundBy(SeededBug.Ring.SCRIPTS);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @Execution(ExecutionMode.CONCURRENT) // Many runs only wait for their time limit.
  void itsUnitTestFinds(SeededBug bug) throws Exception {
    if (!PASSED.contains(bug.test())) {
      run(bug.test(), "without a bug", CLASS_PATH, ScriptsRun.PASSED);
      PASSED.add(bug.test());
    }
    String patched = bug.compile(folder) + File.pathSeparator + CLASS_PATH;
    long begin = System.nanoTime();
    String failure = run(bug.test(), "with " + bug, patched, ScriptsRun.FAILED);
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %s | %.1f |%n",
        bug,
        bug.test(),
        failure,
        (System.nanoTime() - begin) / 1e9);
  }

  /** Runs {@code test}, which must exit with {@code status}; returns its failure. */
  private String run(String test, String variant, String classPath, int status) throws Exception {
    Path failure = Files.writeString(folder.resolve("failure.txt"), "");
    Path log = folder.resolve("test.log");
    List<String> command = command(test, classPath, failure);
    Process child =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      child.getOutputStream().close();
      assertThat(child.waitFor(SECONDS_MAX, TimeUnit.SECONDS))
          .as("%s ends %s", test, variant)
          .isTrue();
    } finally {
      child.destroyForcibly().waitFor();
    }
    String message = Files.readString(failure);
    assertThat(child.exitValue())
        .as("status of %s %s, which said: %s%n%s", test, variant, message, end(log))
        .isEqualTo(status);
    return message;
  }

  private List<String> command(String test, String classPath, Path failure) throws IOException {
    Path temporary = Files.createTempDirectory(folder, "tmp");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // The JVM arguments that surefire has set.
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    // A seeded bug often shows as something that never happens.
    command.addAll(List.of("-Dwait.seconds=20", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-ea", "-Djava.io.tmpdir=" + temporary, "-cp", classPath));
    command.addAll(List.of(ScriptsRun.class.getName(), failure.toString(), test));
    return command;
  }

  private static String end(Path log) throws IOException {
    List<String> lines = Files.readAllLines(log);
    int first = Math.max(0, lines.size() - LOG_LINES_MAX);
    return String.join("\n", lines.subList(first, lines.size()));
  }
}
